package org.quorate.api.qemu;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.rights.TagRights;
import org.quorate.api.rights.VolumeRights;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeAttribution;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.volume.BorrowedVolumes;

/** The permission rules of methods that change an existing guest. */
public record GuestRights(VmConfigStore configs) {
  static final String VM = "/vms/{vmid}";
  static final Permission SKIPLOCK = Permission.rootParameters("skiplock");

  /** How the documentation refers to {@link OptionRights}. */
  static final String OPTIONS =
      "the [privileges that guest options require](permissions.md#guest-options)";

  private static final Permission DISK = Permission.on(VM, "VM.Config.Disk");

  OptionRights options(Call call, VmId vmid, String path) {
    return new OptionRights(call, vmid, path, configs::readAll, owners(call));
  }

  /**
   * Refuses unless the caller may create the call's VM with these options, and new disks in place
   * of its volumes.
   *
   * @param path where the caller's privileges for the VM count
   * @param related the sender's other guests here, whose snippets the VM may share
   */
  public void requireArriving(Call call, String path, VmConfig config, Set<VmId> related)
      throws IOException {
    OptionRights.Configs others =
        () -> {
          Map<VmId, VmConfig> all = new HashMap<>(configs.readAll());
          all.keySet().removeAll(related);
          return all;
        };
    new OptionRights(call, call.vmid(), path, others, owners(call))
        .requireArriving(config.values());
  }

  private OptionRights options(Call call) {
    return options(call, call.vmid(), "/vms/" + call.vmid());
  }

  Permission change() {
    return Permission.anyOn(
            VM,
            "VM.Config.Disk",
            "VM.Config.CDROM",
            "VM.Config.CPU",
            "VM.Config.Memory",
            "VM.Config.Network",
            "VM.Config.HWType",
            "VM.Config.Options",
            "VM.Config.Cloudinit")
        .and(
            SKIPLOCK,
            Permission.guarded(
                OPTIONS,
                call -> requireChange(call, "/vms/" + call.vmid(), configs.require(call.vmid()))));
  }

  /** As {@link OptionRights#requireChange}, and for the tags. */
  void requireChange(Call call, String path, VmConfig present) throws IOException {
    options(call, call.vmid(), path).requireChange(present);
    tags().requireEdit(call, present.file());
  }

  private Supplier<VolumeAttribution> owners(Call call) {
    return () -> VolumeRights.attribution(call, configs.root());
  }

  TagRights tags() {
    return new TagRights(configs.root());
  }

  /** For methods that remove, move or resize the drives that a parameter names. */
  Permission drives(String parameter) {
    return DISK.and(
        Permission.guarded(
            OPTIONS + ", for the disks named in `" + parameter + "`",
            call ->
                options(call).requireRemoval(configs.require(call.vmid()), call.list(parameter))));
  }

  Permission moveDisk() {
    return drives("disk")
        .and(
            Permission.on("/storage/{storage}", VolumeRights.SPACE).ifGiven("storage"),
            Permission.on("/vms/{target-vmid}", "VM.Config.Disk").ifGiven("target-vmid"));
  }

  Permission suspend() {
    return Permission.on(VM, "VM.PowerMgmt")
        .and(
            SKIPLOCK,
            DISK.and(
                    Permission.guarded(
                        "Datastore.AllocateSpace on the storage that receives the VM state",
                        call -> requireStateStorage(call, call.vmid())))
                .ifGiven("todisk"));
  }

  /** Refuses unless the caller may write the guest's memory to the storage that would get it. */
  public void requireStateStorage(Call call, VmId vmid) throws IOException {
    Optional<StorageId> named = call.optional("statestorage").map(StorageId::new);
    (named.isPresent() ? named : configs.require(vmid).stateStorage())
        .ifPresent(storage -> VolumeRights.requireSpace(call, storage));
  }

  Permission rollback() {
    return Permission.anyOn(VM, "VM.Snapshot", "VM.Snapshot.Rollback")
        .and(
            Permission.on(VM, "VM.PowerMgmt").ifGiven("start"),
            Permission.guarded(
                OPTIONS + ", for the network devices and host resources that the rollback changes",
                this::requireRollback));
  }

  private void requireRollback(Call call) throws IOException {
    VmConfig config = configs.require(call.vmid());
    Optional<SortedMap<String, String>> saved = config.snapshot(call.path("snapname"));
    if (saved.isEmpty()) {
      return;
    }
    OptionRights.requireReturn(call, config.values(), saved.get());
    tags().requireChange(call, config.values(), saved.get());
    Set<VolumeId> returning = BorrowedVolumes.in(call.vmid(), saved.get());
    returning.removeAll(BorrowedVolumes.in(call.vmid(), config.values()));
    for (VolumeId volume : returning) {
      VolumeRights.require(call, volume, new VolumeRights.Use.Disk(call.vmid(), owners(call)));
    }
  }
}
