package org.quorate.vm.qemu;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.vm.config.SharedMemory;
import org.quorate.vm.config.VirtiofsShare;

/** Directories and memory of the host that the guest shares. */
final class SharingArguments {
  private static final int MEMORY_SLOT = 0x3;
  private static final int FOLDER_SLOT = 0x4;

  private final VmId vmid;
  private final Options options;
  private final RunFiles files;

  SharingArguments(VmId vmid, Options options, RunFiles files) {
    this.vmid = vmid;
    this.options = options;
    this.files = files;
  }

  /** The directories that need a virtiofsd. */
  List<SharedDirectory> directories() {
    List<SharedDirectory> directories = new ArrayList<>();
    for (VirtiofsShare folder : VirtiofsShare.in(options.values())) {
      String path =
          folder
              .path()
              .orElseThrow(() ->
                  new InvalidInput(
                      Message.of(
                          "option.mapping.unresolved-directory",
                          "{key}: cannot resolve directory mapping '{name}'",
                          folder.key(),
                          folder.name())));
      directories.add(new SharedDirectory(files.folder(vmid, folder.index()), path, folder));
    }
    return directories;
  }

  Optional<SharedMemory> memory() {
    return options.get("ivshmem").map(text -> SharedMemory.parse(vmid, text));
  }

  void add(CommandLine line, List<HostRequirement> needs) {
    for (SharedDirectory directory : directories()) {
      VirtiofsShare folder = directory.folder();
      needs.add(
          new HostRequirement(
              String.join("|", SharedDirectory.PROGRAMS),
              Message.of(
                  "start.no-virtiofsd",
                  "{key}: this node has no virtiofsd: install the package virtiofsd (Debian 12: qemu-system-common)",
                  folder.key())));
      needs.add(
          new HostRequirement(
              directory.path(),
              Message.of(
                  "start.directory-absent",
                  "{key}: directory '{path}' does not exist on this node",
                  folder.key(),
                  directory.path())));
      line.add(
          "-chardev",
          "socket,id=" + folder.key() + ",path=" + CommandLine.escaped(directory.socket()));
      line.bridged(
          "vhost-user-fs-pci,id="
              + folder.key()
              + "-device,queue-size=1024,chardev="
              + folder.key()
              + ",tag="
              + folder.name(),
          FOLDER_SLOT + folder.index());
    }
    memory()
        .ifPresent(memory -> {
          line.add(
              "-object",
              "memory-backend-file,id=ivshmem,share=on,mem-path="
                  + memory.file()
                  + ",size="
                  + memory.mebibytes()
                  + "M");
          line.bridged("ivshmem-plain,id=ivshmem0,memdev=ivshmem", MEMORY_SLOT);
        });
  }
}
