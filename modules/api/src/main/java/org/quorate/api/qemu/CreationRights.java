package org.quorate.api.qemu;

import static org.quorate.api.qemu.GuestRights.OPTIONS;
import static org.quorate.api.qemu.GuestRights.VM;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.rights.VolumeRights;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.vm.Guests;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** The permission rules of the three ways to a new guest: create, restore and clone. */
record CreationRights(Guests guests, GuestRegistrations registrations) {
  private static final String ALLOCATE = "VM.Allocate";
  private static final String BACKUP = "VM.Backup";
  private static final String POOL = "/pool/{pool}";

  private static final Permission INTO_POOL =
      Permission.anyOn(POOL, ALLOCATE, "Pool.Allocate").ifGiven("pool");

  Permission create() {
    return Permission.on(VM, ALLOCATE)
        .or(Permission.on(POOL, ALLOCATE))
        .or(Permission.on(VM, BACKUP))
        .and(
            INTO_POOL,
            Permission.on("/", "Sys.Console").ifGiven("ha-managed"),
            Permission.guarded(
                "VM.Allocate on the pool applies only to a free VMID, VM.Backup only to"
                    + " a restore over an existing guest; with `start`: VM.PowerMgmt; "
                    + OPTIONS
                    + "; with `archive`: [access to the backup](../guide/access.md#volumes), and"
                    + " Datastore.AllocateSpace on the target storages",
                this::requireCreate));
  }

  Permission copy() {
    return Permission.on(VM, "VM.Clone")
        .and(
            Permission.on("/vms/{newid}", ALLOCATE).or(Permission.on(POOL, ALLOCATE)),
            INTO_POOL,
            Permission.guarded(
                "Datastore.AllocateSpace on the target storages; "
                    + OPTIONS
                    + ", for the clone's network devices and host resources",
                this::requireClone));
  }

  /** Whether the caller may replace the guest, and not merely take its VMID while it is free. */
  static boolean mayReplace(Call call, VmId vmid) {
    return call.may("/vms/" + vmid, ALLOCATE, BACKUP);
  }

  private void requireCreate(Call call) throws IOException {
    VmId vmid = call.vmid();
    boolean restores = call.optional("archive").isPresent();
    boolean replaces =
        restores && guests.configs().everywhere().containsKey(vmid) && mayReplace(call, vmid);
    String path = replaces ? "/vms/" + vmid : requireAllocation(call, vmid);
    if (replaces) {
      requirePoolChange(call, vmid);
    }
    if (call.flag("start", false)) {
      call.require(path, "VM.PowerMgmt");
    }
    OptionRights options = new GuestRights(guests).options(call, vmid, path);
    if (restores) {
      boolean here = replaces && guests.driver().local().contains(vmid);
      requireRestore(call, options, here ? guests.config(vmid) : VmConfig.empty());
    } else {
      options.requireChange(VmConfig.empty());
    }
  }

  /**
   * Refuses unless the caller may create a guest with this VMID.
   *
   * @return the path on which the caller's privileges for the new guest count
   */
  private String requireAllocation(Call call, VmId vmid) throws IOException {
    String guest = "/vms/" + vmid;
    Optional<String> pool = call.optional("pool").filter(id -> call.may("/pool/" + id, ALLOCATE));
    if (call.may(guest, ALLOCATE) || pool.isEmpty()) {
      call.require(guest, ALLOCATE);
      return guest;
    }
    if (guests.configs().everywhere().containsKey(vmid)) {
      throw ApiException.denied(guest + ", " + ALLOCATE + ": VM " + vmid + " already exists");
    }
    if (registrations.pools().isAssigned(vmid)) {
      throw ApiException.denied(
          guest + ", " + ALLOCATE + ": this VMID is reserved for other users. Choose another one");
    }
    for (VolumeId disk : guests.driver().volumes(vmid)) {
      if (!registrations.preallocatedDisks().isOwn(vmid, disk, call.user())) {
        throw ApiException.denied(
            guest
                + ", "
                + ALLOCATE
                + ": storage '"
                + disk.storage()
                + "' has disks of this VMID that are not yours. Choose another one");
      }
    }
    return "/pool/" + pool.get();
  }

  /** Restoring into another pool moves the guest, so it needs what moving it needs. */
  private void requirePoolChange(Call call, VmId vmid) throws IOException {
    Optional<String> wanted = call.optional("pool");
    Optional<String> present = registrations.pools().poolOf(vmid);
    if (wanted.isPresent() && !wanted.equals(present)) {
      call.require("/vms/" + vmid, ALLOCATE);
      present.ifPresent(pool -> call.require("/pool/" + pool, ALLOCATE, "Pool.Allocate"));
    }
  }

  private void requireRestore(Call call, OptionRights options, VmConfig present)
      throws IOException {
    String archive = call.string("archive");
    if (archive.startsWith("/")) {
      throw ApiException.parameter("archive", "Only root can pass arbitrary filesystem paths.");
    }
    VolumeId backup = VolumeId.parse(archive);
    VolumeRights.require(
        call,
        backup,
        new VolumeRights.Use.Backup(
            () ->
                Files.getLastModifiedTime(guests.restores().file(backup))
                    .toInstant()
                    .getEpochSecond()));
    SortedMap<String, String> saved =
        guests.restores().config(guests.restores().file(backup)).values();
    requireCopy(call, saved, false);
    if (!present.values().isEmpty()) {
      OptionRights.requireReturn(call, present.values(), saved);
    }
    for (Map.Entry<String, String> option : saved.entrySet()) {
      String key = option.getKey();
      boolean recreated = Drive.of(key, option.getValue()).filter(Drive::isSeed).isPresent();
      if (!recreated && !present.get(key).equals(Optional.of(option.getValue()))) {
        options.requireReferences(key, option.getValue());
      }
    }
  }

  private void requireClone(Call call) throws IOException {
    var unused = requireAllocation(call, VmId.parse(call.string("newid")));
    VmConfig source = guests.config(call.vmid());
    requireCopy(
        call,
        call.optional("snapname").flatMap(source::snapshot).orElse(source.values()),
        source.isTemplate());
  }

  private static void requireCopy(Call call, SortedMap<String, String> values, boolean template) {
    OptionRights.requireCopy(call, values, template);
    Optional<StorageId> chosen = call.optional("storage").map(StorageId::new);
    for (Drive drive : Drive.in(values)) {
      if (!drive.cdrom() || drive.isSeed()) {
        chosen
            .or(() -> drive.volume().map(VolumeId::storage))
            .ifPresent(storage -> VolumeRights.requireSpace(call, storage));
      }
    }
  }
}
