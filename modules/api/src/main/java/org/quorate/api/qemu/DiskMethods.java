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
import org.quorate.api.guests.BandwidthLimit;
import org.quorate.api.guests.ReassignParameters;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.disk.Reassignment;
import org.quorate.guest.ovf.OvfMachine;
import org.quorate.guest.vm.Guests;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.config.DriveKeys;
import org.quorate.storage.DiskFormat;

/** The methods that operate on a guest's existing disks. */
final class DiskMethods implements MethodSet {
  private static final String DISK = DriveKeys.DRIVE_PARAMETER.pattern();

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
            "Move a disk to another storage or format, also while the VM is running, or reassign"
                + " it to another VM.",
            BandwidthLimit.declare(Parameters.builder())
                .required("disk", Type.matching(ANY_DISK), "Disk, such as scsi0")
                .optional("storage", Type.text(100), "Target storage")
                .optional("format", Type.oneOf("raw", "qcow2"), "Target format")
                .optional(
                    "delete",
                    Type.BOOLEAN,
                    "Delete the source volume instead of keeping it as an unused disk")
                .optional(
                    "digest",
                    Type.text(40),
                    "Reject the change if the configuration no longer has this digest")
                .optional("target-vmid", Type.VMID, "VM to reassign the disk to")
                .optional(
                    "target-disk",
                    Type.matching(ANY_DISK),
                    "Disk key in the target VM (default: the same key)")
                .optional(
                    "target-digest",
                    Type.text(40),
                    "Reject the change if the target VM's configuration no longer has this digest")
                .build(),
            rights.moveDisk(),
            this::move),
        new Method(
            Verb.PUT,
            QemuMethods.GUEST + "/resize",
            "Increase the size of a disk.",
            Parameters.builder()
                .required("disk", Type.matching(DISK), "Disk, such as scsi0")
                .required(
                    "size",
                    Type.matching("\\+?[0-9]+(\\.[0-9]+)?[KMGT]?"),
                    "New size, such as 32G, or an increase, such as +10G; in bytes, or with the suffix"
                        + " K, M, G or T")
                .optional(
                    "digest",
                    Type.text(40),
                    "Reject the change if the configuration no longer has this digest")
                .optional("skiplock", Type.BOOLEAN, "Ignore locks; root@pam only")
                .build(),
            rights.drives("disk").and(GuestRights.SKIPLOCK),
            this::resize),
        new Method(
            Verb.PUT,
            QemuMethods.GUEST + "/unlink",
            "Detach or delete disks.",
            Parameters.builder()
                .required("idlist", Type.LIST, "List of disks, such as unused0")
                .optional(
                    "force",
                    Type.BOOLEAN,
                    "Delete the volumes instead of keeping them as unused disks")
                .build(),
            rights.drives("idlist"),
            this::unlink),
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/quorate/import",
            "Import a disk image on the node as an unused disk of the VM.",
            Parameters.builder()
                .required("source", Type.text(1024), "Path of the disk image")
                .required("storage", Type.STORAGE, "Target storage")
                .optional("format", Type.oneOf("raw", "qcow2"), "Target format")
                .build(),
            Permission.rootOnly(),
            this::take),
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/quorate/importovf",
            "Create a VM from an OVF descriptor on the node and the disk images in its directory.",
            Parameters.builder()
                .required("manifest", Type.text(1024), "Path of the OVF descriptor")
                .required("storage", Type.STORAGE, "Target storage")
                .optional("format", Type.oneOf("raw", "qcow2"), "Target format")
                .optional("dryrun", Type.BOOLEAN, "Only show the resulting configuration")
                .build(),
            Permission.rootOnly(),
            this::descriptor),
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/quorate/rescan",
            "Rescan the storages and update the VM's disk sizes and unused disks.",
            Parameters.none(),
            Permission.on("/vms/{vmid}", "VM.Config.Disk"),
            this::rescan),
        new Method(
            Verb.POST,
            "/nodes/{node}/quorate/rescan",
            "Rescan the storages and update the disk sizes and unused disks of the node's VMs.",
            Parameters.builder()
                .optional("vmid", Type.VMID, "Only rescan this VM")
                .optional("dryrun", Type.BOOLEAN, "Only show what would change")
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
      throw ApiException.parameter("storage", "Specify a target storage or a target VM.");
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
    guests.config(taker);
    String disk = call.string("disk");
    var from = new Reassignment.DriveSlot(call.vmid(), disk, call.optional("digest"));
    var to =
        new Reassignment.DriveSlot(
            taker, call.optional("target-disk").orElse(disk), call.optional("target-digest"));
    ReassignParameters.check(
        call, guests.config(call.vmid()).get(disk).flatMap(GuestDisks::volumeOf));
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
      throw ApiException.parameter("source", "The path must be absolute.");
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
      throw ApiException.parameter("manifest", "The path must be absolute.");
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
    Map<String, Object> row = new LinkedHashMap<>(machine.options());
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
