package org.quorate.api.guests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.rights.VolumeRights;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.restore.GuestRestores;
import org.quorate.migration.TargetStorages;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** Decides who may take a VMID for a new guest, or replace the guest that has it. */
public record AllocationRights(
    ConfigStore<?> configs, GuestDriver driver, GuestRegistrations registrations) {
  private static final String ALLOCATE = "VM.Allocate";
  private static final String BACKUP = "VM.Backup";
  private static final String GUEST = "/vms/{vmid}";
  private static final String POOL = "/pool/{pool}";
  private static final Permission INTO_POOL =
      Permission.anyOn(POOL, ALLOCATE, "Pool.Allocate").ifGiven("pool");

  /** What a creation or restore needs before its guard, which calls {@link #requireCreation}. */
  public static final Permission CREATE =
      Permission.on(GUEST, ALLOCATE)
          .or(Permission.on(POOL, ALLOCATE))
          .or(Permission.on(GUEST, BACKUP))
          .and(INTO_POOL, Permission.on("/", "Sys.Console").ifGiven("ha-managed"));

  /** What a clone needs before its guard, which calls {@link #requireAllocation}. */
  public static final Permission CLONE =
      Permission.on(GUEST, "VM.Clone")
          .and(
              Permission.on("/vms/{newid}", ALLOCATE).or(Permission.on(POOL, ALLOCATE)), INTO_POOL);

  /** The rule for a migration's parameter that maps storages. */
  public static Permission targetStorages(String parameter) {
    return Permission.guarded(
            "Datastore.AllocateSpace on the target storages",
            call -> {
              TargetStorages targets = TargetStorages.parse(call.string(parameter));
              targets.pairs().values().forEach(to -> VolumeRights.requireSpace(call, to));
              targets.others().ifPresent(to -> VolumeRights.requireSpace(call, to));
            })
        .ifGiven(parameter);
  }

  /** The archive that a parameter names; refuses a path of the host. */
  public static VolumeId archive(Call call, String parameter) {
    if (call.string(parameter).startsWith("/")) {
      throw ApiException.parameter(
          parameter,
          Message.of(
              "allocation.path-root-only", "Only root can pass arbitrary filesystem paths."));
    }
    return VolumeId.parse(call.string(parameter));
  }

  /** The path of a backup; refused unless the caller may restore it. */
  public static Path requireBackup(Call call, GuestRestores<?> restores, VolumeId backup)
      throws IOException {
    VolumeRights.require(call, backup, new VolumeRights.Use.Backup(restores.storages()));
    return restores.file(backup);
  }

  /** Whether a restore by this caller would replace an existing guest. */
  public boolean replaces(Call call) throws IOException {
    return configs.everywhere().containsKey(call.vmid()) && mayReplace(call, call.vmid());
  }

  /**
   * Refuses unless the caller may create or replace the guest of the call, and start it if asked.
   *
   * @return the path on which the caller's privileges for the guest count
   */
  public String requireCreation(Call call, boolean replaces) throws IOException {
    VmId vmid = call.vmid();
    String path = replaces ? "/vms/" + vmid : requireAllocation(call, vmid);
    if (replaces) {
      requirePoolChange(call, vmid);
    }
    if (call.flag("start", false)) {
      call.require(path, "VM.PowerMgmt");
    }
    return path;
  }

  /** Whether the caller may replace the guest, and not merely take its VMID while it is free. */
  public static boolean mayReplace(Call call, VmId vmid) {
    return call.may("/vms/" + vmid, ALLOCATE, BACKUP);
  }

  /**
   * Refuses unless the caller may create a guest with this VMID.
   *
   * @return the path on which the caller's privileges for the new guest count
   */
  public String requireAllocation(Call call, VmId vmid) throws IOException {
    String guest = "/vms/" + vmid;
    Optional<String> pool = call.optional("pool").filter(id -> call.may("/pool/" + id, ALLOCATE));
    if (call.may(guest, ALLOCATE) || pool.isEmpty()) {
      call.require(guest, ALLOCATE);
      return guest;
    }
    if (configs.everywhere().containsKey(vmid)) {
      throw ApiException.denied(
          Message.of(
              "allocation.guest-exists",
              "{path}, {privilege}: {guest} already exists",
              guest,
              ALLOCATE,
              driver.type().label(vmid)));
    }
    if (registrations.pools().isAssigned(vmid)) {
      throw ApiException.denied(
          Message.of(
              "allocation.vmid-reserved",
              "{path}, {privilege}: this VMID is reserved for other users. Choose another one",
              guest,
              ALLOCATE));
    }
    for (VolumeId disk : driver.volumes(vmid)) {
      if (!VolumeRights.attribution(call, configs.root()).awaitsGuestOf(disk, call.user())) {
        throw ApiException.denied(
            Message.of(
                "allocation.foreign-disks",
                "{path}, {privilege}: storage '{storage}' has disks of this VMID that are not yours. Choose another one",
                guest,
                ALLOCATE,
                disk.storage()));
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

  /** Whether a restore may replace the firewall rules of the call's guest. */
  public static boolean mayReplaceRules(Call call) {
    return call.may("/vms/" + call.vmid(), "VM.Config.Network");
  }
}
