package org.quorate.api.qemu;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.quorate.access.pool.PoolPlacement;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.BandwidthLimit;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.guests.PoolParameters;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.vm.Guests;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;

/** The methods for clones and templates. */
final class CloneMethods implements MethodSet {
  private static final int MAX_DESCRIPTION = 8192;

  private final Guests guests;
  private final GuestRegistrations registrations;
  private final BandwidthLimit speed;

  CloneMethods(Guests guests, GuestRegistrations registrations, BandwidthLimit speed) {
    this.speed = speed;
    this.guests = guests;
    this.registrations = registrations;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/clone",
            "Clone a VM. A template gets a linked clone by default.",
            BandwidthLimit.declare(PoolParameters.declare(Parameters.builder(), "VM"))
                .required("newid", Type.VMID, "VMID of the clone")
                .optional(
                    "name",
                    Type.matching("[A-Za-z0-9]([A-Za-z0-9.-]{0,61}[A-Za-z0-9])?"),
                    "Name of the clone")
                .optional("description", Type.text(MAX_DESCRIPTION), "Description of the clone")
                .optional("snapname", Type.text(40), "Snapshot to clone from")
                .optional("storage", Type.text(100), "Target storage for a full clone")
                .optional("format", Type.oneOf("raw", "qcow2"), "Disk format for a full clone")
                .optional("target", Type.NODE, "Target node; must have access to the clone's disks")
                .optional(
                    "full",
                    Type.BOOLEAN,
                    "Make a full clone of a template; clones of other VMs are always full")
                .build(),
            new CreationRights(guests, registrations).copy(),
            this::copy),
        new Method(
            Verb.POST,
            QemuMethods.GUEST + "/template",
            "Convert the VM to a template, which can be cloned but not started.",
            Parameters.builder()
                .notHere("all disks of the VM are converted together", "disk")
                .build(),
            Permission.on("/vms/{vmid}", "VM.Allocate"),
            this::template));
  }

  private Object copy(Call call) throws IOException {
    VmId vmid = call.vmid();
    Clones.Request request =
        new Clones.Request(
            VmId.parse(call.string("newid")),
            call.optional("name"),
            call.optional("description"),
            call.optional("snapname"),
            call.optional("storage").map(StorageId::new),
            call.optional("format").map(DiskFormat::parse),
            call.flag("full", false),
            call.optional("target").map(NodeName::new).filter(node -> !node.equals(call.node())));
    request.target().ifPresent(this::requireMember);
    requireWhole(call, vmid);

    Set<StorageId> storages = guests.clones().involvedStorages(vmid, request);
    guests.clones().check(vmid, request);
    long bytesPerSecond = speed.of(call, "clone", storages);
    PoolPlacement pool = PoolParameters.read(call, registrations.pools(), request.vmid(), true);
    return call.tasks()
        .start(
            "qmclone",
            vmid.toString(),
            call.user(),
            log -> {
              guests.clones().limited(bytesPerSecond).clone(vmid, request, log);
              registrations.add(GuestType.VM, pool, log);
            })
        .toString();
  }

  private void requireMember(NodeName node) {
    if (!guests.migrationConditions().others().contains(node)) {
      throw ApiException.parameter(
          "target", "Node '" + node + "' is not online: see 'pvecm status'.");
    }
  }

  /** A requested linked clone must use its template's storage and current state. */
  private void requireWhole(Call call, VmId vmid) throws IOException {
    boolean linked = call.optional("full").isPresent() && !call.flag("full", false);
    if (linked && guests.config(vmid).isTemplate()) {
      for (String key : List.of("storage", "format", "snapname")) {
        if (call.optional(key).isPresent()) {
          throw ApiException.parameter(key, "Not allowed for a linked clone: use --full 1.");
        }
      }
    }
  }

  private Object template(Call call) throws IOException {
    VmId vmid = call.vmid();
    guests.config(vmid);
    return call.tasks()
        .start(
            "qmtemplate", vmid.toString(), call.user(), log -> guests.clones().template(vmid, log))
        .toString();
  }
}
