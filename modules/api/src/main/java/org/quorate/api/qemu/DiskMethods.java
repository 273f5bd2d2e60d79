package org.quorate.api.qemu;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.disk.Reassignment;
import org.quorate.guest.ovf.OvfMachine;
import org.quorate.guest.vm.Guests;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;

/** The methods that operate on a guest's existing disks. */
final class DiskMethods implements MethodSet {
  private static final String DISK =
      "ide[0-3]|sata[0-5]|scsi([12]?[0-9]|30)|virtio(1?[0-9])|efidisk0|tpmstate0";

  private static final String ANY_DISK = DISK + "|unused[0-9]{1,3}";

  private final Guests guests;
  private final BandwidthLimit speed;

  DiskMethods(Guests guests, BandwidthLimit speed) {
    this.speed = speed;
    this.guests = guests;
  }

  @Override
  public List<Method> methods() {
    GuestRights rights = new GuestRights(guests);
    return List.of(
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/move_disk",
            "Move a disk to another storage, or change its format, also while the VM runs; or give"
                + " it to another VM.",
            BandwidthLimit.declare(Parameters.builder())
                .required("disk", Type.matching(ANY_DISK), "The disk's option, as scsi0")
                .optional("storage", Type.text(100), "Where it goes")
                .optional("format", Type.oneOf("raw", "qcow2"), "What it becomes")
                .optional("delete", Type.BOOLEAN, "Free the old volume; else it stays as unused")
                .optional("digest", Type.text(40), "Refuse unless the configuration has this one")
                .optional("target-vmid", Type.VMID, "The VM that it is given to")
                .optional("target-disk", Type.matching(ANY_DISK), "Its option there; as here")
                .optional("target-digest", Type.text(40), "As digest, of that VM")
                .build(),
            rights.moveDisk(),
            this::move),
        new Method(
            Verb.PUT,
            QemuMethods.GUEST + "/resize",
            "Make a disk larger.",
            Parameters.builder()
                .required("disk", Type.matching(DISK), "The disk's option, as scsi0")
                .required(
                    "size",
                    Type.matching("\\+?[0-9]+(\\.[0-9]+)?[KMGT]?"),
                    "The new size, or with + what is added to it")
                .optional("digest", Type.text(40), "Refuse unless the configuration has this one")
                .optional("skiplock", Type.BOOLEAN, "Ignore locks; root@pam only")
                .build(),
            rights.drives("disk").and(GuestRights.SKIPLOCK),
            this::resize),
        new Method(
            Verb.PUT,
            QemuMethods.GUEST + "/unlink",
            "Take disks out of the VM, or free them.",
            Parameters.builder()
                .required("idlist", Type.LIST, "Their options, as unused0")
                .optional("force", Type.BOOLEAN, "Free them; else they stay as unused")
                .build(),
            rights.drives("idlist"),
            this::unlink),
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/quorate/import",
            "Copy an image of the node into a new, unused disk of the VM.",
            Parameters.builder()
                .required("source", Type.text(1024), "The file")
                .required("storage", Type.STORAGE, "Where the disk goes")
                .optional("format", Type.oneOf("raw", "qcow2"), "What it becomes")
                .build(),
            Permission.rootOnly(),
            this::take),
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/quorate/importovf",
            "Make a VM from an OVF descriptor of the node, with the images beside it.",
            Parameters.builder()
                .required("manifest", Type.text(1024), "The descriptor")
                .required("storage", Type.STORAGE, "Where the disks go")
                .optional("format", Type.oneOf("raw", "qcow2"), "What they become")
                .optional("dryrun", Type.BOOLEAN, "Only tell what the VM would be")
                .build(),
            Permission.rootOnly(),
            this::descriptor),
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/quorate/rescan",
            "Note the VM's disks and their sizes as they are on the storages.",
            Parameters.none(),
            Permission.on("/vms/{vmid}", "VM.Config.Disk"),
            this::rescan),
        new Method(
            Verb.POST,
            "/nodes/{node}/quorate/rescan",
            "Note the disks of the node's VMs and their sizes as they are on the storages.",
            Parameters.builder()
                .optional("vmid", Type.VMID, "Only of this VM")
                .optional("dryrun", Type.BOOLEAN, "Only tell what would be noted")
                .build(),
            Permission.rootOnly(),
            this::rescanAll));
  }

  private Object move(Call call) throws IOException {
    VmId vmid = call.vmid();
    String disk = call.string("disk");
    Optional<VmId> taker = call.optional("target-vmid").map(VmId::parse);
    if (taker.isPresent()) {
      return give(call, taker.get());
    }
    if (call.optional("storage").isEmpty()) {
      throw ApiException.parameter("storage", "Say where the disk goes: a storage, or a VM.");
    }
    StorageId storage = new StorageId(call.string("storage"));
    Optional<DiskFormat> format = call.optional("format").map(DiskFormat::parse);
    boolean delete = call.flag("delete", false);
    Optional<String> digest = call.optional("digest");

    Set<StorageId> storages = guests.disks().involvedStorages(vmid, disk, storage);
    long bytesPerSecond = speed.of(call, "move", storages);
    return call.tasks()
        .start(
            "qmmove",
            vmid.toString(),
            call.user(),
            log ->
                guests
                    .disks()
                    .limited(bytesPerSecond)
                    .move(vmid, disk, storage, format, delete, digest, log))
        .toString();
  }

  private Object give(Call call, VmId taker) throws IOException {
    for (String other : List.of("storage", "format", "delete", "bwlimit")) {
      if (call.optional(other).isPresent()) {
        throw ApiException.parameter(
            other, "A disk that is given to another VM stays on its storage: leave it out.");
      }
    }

    guests.config(taker);
    String disk = call.string("disk");
    var from = new Reassignment.DriveSlot(call.vmid(), disk, call.optional("digest"));
    var to =
        new Reassignment.DriveSlot(
            taker, call.optional("target-disk").orElse(disk), call.optional("target-digest"));
    guests.config(call.vmid());
    return call.tasks()
        .start(
            "qmmove",
            call.vmid().toString(),
            call.user(),
            log -> guests.disks().give(from, to, log))
        .toString();
  }

  private @Nullable Object unlink(Call call) throws IOException, InterruptedException {
    for (String disk : call.list("idlist")) {
      if (!disk.matches(ANY_DISK)) {
        throw ApiException.parameter("idlist", "'" + disk + "' is not a disk.");
      }
    }
    guests
        .changes()
        .set(
            call.vmid(),
            new ConfigChange(
                Map.of(),
                call.list("idlist"),
                List.of(),
                Optional.empty(),
                false,
                call.flag("force", false)),
            Progress.SILENT);
    return null;
  }

  private Object take(Call call) throws IOException {
    VmId vmid = call.vmid();
    Path file = Path.of(call.string("source"));
    if (!file.isAbsolute()) {
      throw ApiException.parameter("source", "Give the file's whole path.");
    }
    StorageId storage = new StorageId(call.string("storage"));
    Optional<DiskFormat> format = call.optional("format").map(DiskFormat::parse);
    guests.config(vmid);
    return call.tasks()
        .start(
            "imgcopy",
            vmid.toString(),
            call.user(),
            log -> {
              var key = guests.imports().take(vmid, file, storage, format, log);
            })
        .toString();
  }

  private Object descriptor(Call call) throws IOException, InterruptedException {
    VmId vmid = call.vmid();
    Path file = Path.of(call.string("manifest"));
    if (!file.isAbsolute()) {
      throw ApiException.parameter("manifest", "Give the file's whole path.");
    }
    OvfMachine machine = guests.ovf().read(file);
    if (call.flag("dryrun", false)) {
      return told(machine);
    }
    StorageId storage = new StorageId(call.string("storage"));
    Optional<DiskFormat> format = call.optional("format").map(DiskFormat::parse);
    return call.tasks()
        .start(
            "qmcreate",
            vmid.toString(),
            call.user(),
            log -> guests.ovf().take(vmid, file, storage, format, log))
        .toString();
  }

  private static Map<String, Object> told(OvfMachine machine) {
    Map<String, Object> row = new LinkedHashMap<>();
    machine.name().ifPresent(name -> row.put("name", name));
    row.put("cores", machine.cores());
    machine.memoryMebibytes().ifPresent(memory -> row.put("memory", memory));
    for (OvfMachine.Disk disk : machine.disks()) {
      row.put(
          disk.key(),
          disk.file().orElse("empty") + disk.size().map(size -> ", " + size).orElse(""));
    }
    return row;
  }

  private Object rescan(Call call) throws IOException {
    VmId vmid = call.vmid();
    guests.config(vmid);
    return call.tasks()
        .start(
            "qmrescan",
            vmid.toString(),
            call.user(),
            log -> guests.imports().rescan(vmid, false, log))
        .toString();
  }

  private Object rescanAll(Call call) throws IOException {
    Optional<VmId> one = call.optional("vmid").map(VmId::parse);
    boolean dryRun = call.flag("dryrun", false);
    if (one.isPresent()) {
      guests.config(one.get());
    }
    return call.tasks()
        .start(
            "qmrescan",
            one.map(VmId::toString).orElse(""),
            call.user(),
            log -> {
              if (one.isPresent()) {
                guests.imports().rescan(one.get(), dryRun, log);
              } else {
                guests.imports().rescanAll(dryRun, log);
              }
            })
        .toString();
  }

  private Object resize(Call call) throws IOException {
    VmId vmid = call.vmid();
    String disk = call.string("disk");
    String size = call.string("size");
    Optional<String> digest = call.optional("digest");
    boolean ignoreLock = QemuMethods.ignoreLock(call);
    guests.config(vmid);
    return call.tasks()
        .start(
            "resize",
            vmid.toString(),
            call.user(),
            log -> guests.disks().resize(vmid, disk, size, digest, ignoreLock, log))
        .toString();
  }
}
