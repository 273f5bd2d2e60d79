package org.quorate.api.qemu;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.quorate.access.pool.GuestPools;
import org.quorate.access.store.VmidClaims;
import org.quorate.api.ApiException;
import org.quorate.guest.edit.JobReferences;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.Tree;

/** The references to a destroyed guest in the cluster's files, other than HA's. */
public final class GuestRegistrations {
  /** Removes a guest from a file's text. */
  private interface Edit {
    String without(String text, VmId vmid);
  }

  private static final Map<String, Edit> PERMISSIONS = Map.of("user.cfg", GuestPools::withoutGuest);
  private static final Map<String, Edit> JOBS =
      Map.of(
          "jobs.cfg",
          JobReferences::withoutBackupJobs,
          "replication.cfg",
          JobReferences::withoutReplicationJobs);

  private final Tree tree;
  private final FileLock lock;

  public GuestRegistrations(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
  }

  /** Adds new guests to their pools. */
  PoolPlacement pools() {
    return new PoolPlacement(tree, lock);
  }

  /**
   * Removes the references. The guest is already gone, so a file that cannot be changed is only
   * reported.
   *
   * @param purge also from backup and replication jobs
   */
  void remove(VmId vmid, boolean purge, Progress log) throws InterruptedException {
    remove(vmid, PERMISSIONS, log);
    if (purge) {
      remove(vmid, JOBS, log);
    }
    try {
      pools().preallocatedDisks().forget(vmid);
    } catch (IOException | ApiException | Refused resists) {
      log.warn(
          "cannot remove the record of the disks allocated for the VM: " + resists.getMessage());
    }
    for (String file : List.of("firewall/" + vmid + ".fw", VmidClaims.path(vmid))) {
      try {
        if (tree.exists(file)) {
          tree.remove(file);
          log.line("removed " + file);
        }
      } catch (IOException resists) {
        log.warn("cannot remove " + file + ": " + resists.getMessage());
      }
    }
  }

  private void remove(VmId vmid, Map<String, Edit> edits, Progress log)
      throws InterruptedException {
    for (Map.Entry<String, Edit> entry : edits.entrySet()) {
      String file = entry.getKey();
      try {
        if (isNamed(file, entry.getValue(), vmid)) {
          lock.hold(
              file,
              () -> {
                String text = tree.read(file).orElse("");
                tree.write(file, entry.getValue().without(text, vmid));
                return null;
              });
          log.line("removed VM " + vmid + " from " + file);
        }
      } catch (InterruptedException ending) {
        throw ending;
      } catch (Exception resists) {
        log.warn("cannot remove VM " + vmid + " from " + file + ": " + resists.getMessage());
      }
    }
  }

  private boolean isNamed(String file, Edit edit, VmId vmid) throws IOException {
    String text = tree.read(file).orElse("");
    return !edit.without(text, vmid).equals(text);
  }
}
