package org.quorate.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.guest.ConfigLock;
import org.quorate.linux.process.OperationGuard;
import org.quorate.migration.StageOutcome;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;

/** The handover within a cluster: the guest belongs to the node that has its configuration file. */
record ConfigHandover(
    NodeName self,
    VmConfigStore store,
    ClusterPeers cluster,
    LeavingGuest guest,
    NodeName there,
    Progress progress) {
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration POLL = Duration.ofMillis(5);

  /** A write to /etc/pve takes milliseconds; a target that cannot write unlocks the guest later. */
  private static final Duration UNLOCKED_WITHIN = Duration.ofSeconds(5);

  private VmId vmid() {
    return guest.vmid();
  }

  /**
   * The commit.
   *
   * @throws IOException if the outcome is unknown
   */
  void give() throws IOException {
    try {
      store.handOver(vmid(), there);
    } catch (IOException unknown) {
      throw new IOException(
          "cannot move the VM configuration: " + ErrorText.describe(unknown), unknown);
    }
    progress.line("moved the VM configuration to node '" + there + "'");
  }

  /**
   * Determines the file's final location. A file that is still here is rewritten, which is ordered
   * after all earlier requests of this node.
   */
  StageResult settle() throws InterruptedException {
    try {
      if (cluster.quorate()) {
        Optional<VmConfig> here = store.read(vmid());
        if (here.isPresent()) {
          store.write(vmid(), here.get().with("lock", ConfigLock.MIGRATE));
          return StageResult.of(StageOutcome.HERE);
        }
        SortedMap<VmId, NodeName> all = store.everywhere();
        NodeName owner = all.get(vmid());
        if (owner == null || owner.equals(self)) {
          progress.line(
              "the VM configuration was not found on any node: check that /etc/pve is mounted");
          Thread.sleep(RETRY);
          return all.isEmpty()
              ? StageResult.of(StageOutcome.UNKNOWN)
              : guest.silent(new IOException("the VM was not found on any node"));
        }
        StageOutcome whose = owner.equals(there) ? StageOutcome.THERE : StageOutcome.ELSEWHERE;
        return new StageResult(whose, "the VM now belongs to node '" + owner + "'");
      }
    } catch (OperationGuard.Revoked discarded) {
      return new StageResult(StageOutcome.ENDED, ErrorText.describe(discarded));
    } catch (IOException again) {
      progress.line("cannot determine which node owns the VM: " + ErrorText.describe(again));
      Thread.sleep(RETRY);
      return StageResult.of(StageOutcome.UNKNOWN);
    }
    Thread.sleep(RETRY);
    return guest.silent(new IOException("the cluster has no quorum"));
  }

  /**
   * Gives the target time to unlock the guest, for the sake of the next command. Nothing may be
   * concluded from its return: the target's journal repeats an unlock that has failed.
   */
  void awaitUnlock() throws IOException, InterruptedException {
    long end = TargetHeartbeat.now() + UNLOCKED_WITHIN.toMillis();
    while (TargetHeartbeat.now() < end
        && store.read(there, vmid()).filter(ConfigLock::isMigrating).isPresent()) {
      Thread.sleep(POLL);
    }
  }

  /** The guest stays: unlocks its configuration. */
  void keep() throws IOException {
    Optional<VmConfig> here = store.read(vmid());
    if (here.filter(ConfigLock::isMigrating).isPresent()) {
      store.write(vmid(), here.get().without("lock"));
    }
  }
}
