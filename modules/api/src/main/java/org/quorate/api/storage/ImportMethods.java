package org.quorate.api.storage;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.rights.StorageRights;
import org.quorate.api.storage.ImportMetadata.ImportedNic;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.json.OptionValue;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.FileRange;
import org.quorate.storage.image.OvaArchive;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeUses;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.vm.driver.QemuDriver;
import org.quorate.vm.importing.DiskImport;
import org.quorate.vm.importing.VolumeCopy;
import org.quorate.vm.ovf.OvfImport;
import org.quorate.vm.ovf.OvfMachine;

/** The methods for copying volumes and reading the import metadata of other products' guests. */
public final class ImportMethods implements MethodSet {

  private final Storages storages;
  private final QemuDriver driver;
  private final DiskImport imports;
  private final OvfImport ovf;
  private final VolumeCopy copies;
  private final PreallocatedDisks earlyDisks;

  public ImportMethods(
      Storages storages,
      QemuDriver driver,
      DiskImport imports,
      OvfImport ovf,
      VolumeUses uses,
      PreallocatedDisks earlyDisks) {
    this.earlyDisks = earlyDisks;
    this.storages = storages;
    this.driver = driver;
    this.imports = imports;
    this.ovf = ovf;
    this.copies =
        new VolumeCopy(
            storages,
            imports,
            uses,
            vmid -> driver.local().contains(vmid) && !driver.running(vmid));
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            StorageMethods.ONE + "/content/{volume}",
            "Copy a volume that no running guest uses.",
            Parameters.builder()
                .required("target", Type.text(250), "Target volume: STORAGE:NAME")
                .optional("target_node", Type.NODE, "Target node; only the local node is supported")
                .build(),
            Permission.rootOnly(),
            this::copy),
        new Method(
                Verb.GET,
                StorageMethods.ONE + "/import-metadata",
                "Get the parameters for creating a guest from an OVF descriptor.",
                Parameters.builder()
                    .required(
                        "volume",
                        Type.text(250),
                        "Volume on the storage: import/NAME.ovf or import/NAME.ova")
                    .build(),
                new StorageRights(storages)
                    .importSource(call -> ContentMethods.volume(call, call.string("volume"))),
                Answering.with(ImportMetadata.class, this::metadata))
            .waitingFor(Method.Wait.STORAGE));
  }

  private Object copy(Call call) throws IOException {
    VolumeId from = ContentMethods.volume(call);
    String typed = call.string("target");
    VolumeId to =
        typed.indexOf(':') < 0 ? new VolumeId(from.storage(), typed) : VolumeId.parse(typed);
    if (call.optional("target_node")
        .filter(name -> !name.equals(call.node().value()))
        .isPresent()) {
      throw ApiException.parameter(
          "target_node",
          Message.of(
              "volume.copy-to-node",
              "To copy a volume to another node, use a shared storage or migrate its guest."));
    }
    copies.check(from, to);
    to.owner().ifPresent(owner -> earlyDisks.tryAdd(owner, to, call.user(), call.node()));
    return call.tasks()
        .start(
            "imgcopy",
            from.owner().map(VmId::toString).orElse(""),
            call.user(),
            log -> copies.copy(from, to, log))
        .toString();
  }

  /** What {@code import-from} calls an image of the descriptor or archive. */
  private static String diskVolume(VolumeId source, String file) {
    return source.name().endsWith(".ova")
        ? source + "/" + OvaArchive.volumeName(file)
        : source.storage() + ":import/" + file;
  }

  private ImportMetadata metadata(Call call) throws IOException, InterruptedException {
    VolumeId volume = ContentMethods.volume(call, call.string("volume"));

    if (!volume.name().matches("import/.+\\.ov[fa]")) {
      throw ApiException.parameter(
          "volume",
          Message.of(
              "volume.not-ovf", "The volume is not an OVF descriptor, such as import/web.ovf."));
    }
    OvfMachine machine;
    try (FileRange file = storages.files(volume.storage()).openImport(volume)) {
      machine = ovf.read(file);
    }

    Map<String, String> disks = new LinkedHashMap<>();
    for (OvfMachine.Disk disk : machine.disks()) {
      disk.file().ifPresent(file -> disks.put(disk.key(), diskVolume(volume, file)));
    }
    Map<String, ImportedNic> cards = new LinkedHashMap<>();
    for (int i = 0; i < machine.cards(); i++) {
      cards.put("net" + i, new ImportedNic("virtio"));
    }
    return new ImportMetadata("vm", "ovf", OptionValue.ofAll(machine.options()), disks, cards);
  }
}
