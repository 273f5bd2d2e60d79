package org.quorate.remote.ownership;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.remote.ownership.machine.ClaimInput;
import org.quorate.tree.remote.GuestOwnership.Role;
import org.quorate.tree.remote.RemoteName;

/** An administrator's decisions about claims. None of them asks the other cluster. */
public record ClaimControl(
    ClaimStore store, ClusterBoot boot, ThisCluster cluster, InstantSource clock) {
  /** Lets the guests start that wait for the remote's confirmation, and returns them. */
  public List<VmId> startGuests(RemoteName remote) throws IOException {
    return edit(table -> {
      List<VmId> allowed = new ArrayList<>();
      for (StoredClaim claim : table.of(remote)) {
        if (!table.put(Steps.after(claim, new ClaimInput.Assume(), 0)).equals(claim)) {
          allowed.add(claim.vmid());
        }
      }
      return allowed;
    });
  }

  /** Decides for this cluster's copy, and closes the report that both ran. */
  public void keepHere(VmId guest) throws IOException {
    keep(guest, false);
  }

  /** Whether syncs may have renamed the guest's disks, so that it needs {@link #keepRestored}. */
  public boolean hasReplicaAndOldCopy(VmId guest) throws IOException {
    StoredClaim claim = require(store.read(), guest);
    return store.hasReplica(guest)
        && cluster.exists(guest)
        && (claim.state().role() == Role.STANDBY
            || (claim.state().role() == Role.SUPERSEDED && cluster.isLockedAsReplica(guest)));
  }

  /** As {@link #keepHere}, when the guest has its own disks again and no sync can begin. */
  public void keepRestored(VmId guest) throws IOException {
    keep(guest, true);
  }

  private void keep(VmId guest, boolean restored) throws IOException {
    edit(table -> {
      StoredClaim claim = require(table, guest);
      if (claim.state().role() != Role.OWNER && !cluster.exists(guest)) {
        throw onlyReplica(guest);
      }
      if (!restored) {
        requireNoReplicaInUse(claim);
      }
      requireNoIncompleteCopy(claim);
      return table.put(Steps.after(claim, new ClaimInput.KeepHere(), clock.millis()));
    });
  }

  /** Decides for the other cluster's copy, and closes the report that both ran. */
  public void keepThere(VmId guest) throws IOException {
    edit(table -> {
      StoredClaim claim = require(table, guest);
      StoredOwnership.requireStopped(cluster, claim);
      return table.put(Steps.after(claim, new ClaimInput.KeepThere(), clock.millis()));
    });
  }

  /** Makes it an ordinary guest, unless it is a replica or a copy that a migration has left. */
  public void forget(VmId guest) throws IOException {
    edit(table -> {
      if (table.unreadable().remove(guest) == null) {
        StoredClaim claim = require(table, guest);
        requireNoReplicaInUse(claim);
        end(table, claim);
      }
      return true;
    });
  }

  /**
   * Forgets the claims of a cluster that is permanently gone, and returns their guests. Those of
   * its replicas stay, because a failover needs them.
   */
  public List<VmId> abandon(RemoteName remote) throws IOException {
    return edit(table -> {
      List<VmId> ended = new ArrayList<>();
      for (StoredClaim claim : table.of(remote)) {
        if (!isReplica(claim)) {
          end(table, claim);
          ended.add(claim.vmid());
        }
      }
      return ended;
    });
  }

  /** A migration's copy that has no permanent lock would start by HA or {@code onboot}. */
  private void end(ClaimTable table, StoredClaim claim) throws IOException {
    requireNoIncompleteCopy(claim);
    if (claim.migration()
        && claim.state().isPassive()
        && cluster.exists(claim.vmid())
        && !cluster.isLockedByMigration(claim.vmid())) {
      throw new Refused(
          Message.of(
              "ownership.unlocked-copy",
              "cannot end the claim of guest {vmid}: after its migration, remote '{remote}' owns it, and the copy here could start with the same MAC addresses. Destroy this copy, or decide for it first with 'quorate remote resolve {vmid} --keep here'",
              claim.vmid(),
              claim.remote()));
    }
    table.end(claim);
  }

  /** Only the node that receives a copy knows that it is complete, and then accepts it. */
  private void requireNoIncompleteCopy(StoredClaim claim) throws IOException {
    if (claim.incomplete() && cluster.exists(claim.vmid())) {
      throw new Refused(ClaimMessages.incomplete(claim));
    }
  }

  /** Without its remote, a claim could be neither confirmed nor settled. */
  public List<Message> usesOf(RemoteName remote) throws IOException {
    List<VmId> guests = store.read().of(remote).stream().map(StoredClaim::vmid).toList();
    return guests.isEmpty()
        ? List.of()
        : List.of(
            Message.of(
                "ownership.in-use",
                "the claims of {guests|guest|guests} {guests} (end them with 'quorate remote abandon {remote}')",
                guests,
                remote));
  }

  /** Syncs write to the old disks of such a guest, so only an activation makes them consistent. */
  private void requireNoReplicaInUse(StoredClaim claim) throws IOException {
    if (isReplica(claim)) {
      throw onlyReplica(claim.vmid());
    }
  }

  private boolean isReplica(StoredClaim claim) throws IOException {
    return claim.state().role() == Role.STANDBY && store.hasReplica(claim.vmid());
  }

  private <T> T edit(ClaimStore.Edit<T> edit) throws IOException {
    boot.requireWitness();
    return store.edit(edit);
  }

  private static Refused onlyReplica(VmId guest) {
    return new Refused(
        Message.of(
            "ownership.only-replica",
            "this cluster has at most a replica of guest {vmid}: start it with 'quorate recovery failover', or remove it (see 'quorate remote replicas')",
            guest));
  }

  private static StoredClaim require(ClaimTable table, VmId guest) {
    Message unreadable = table.unreadable().get(guest);
    return table
        .of(guest)
        .orElseThrow(() ->
            unreadable != null
                ? new Refused(unreadable)
                : Refused.missing(
                    Message.of(
                        "ownership.no-claim",
                        "the claim of guest {vmid} does not exist, so it is not shared with another cluster: see 'quorate remote guests'",
                        guest)));
  }
}
