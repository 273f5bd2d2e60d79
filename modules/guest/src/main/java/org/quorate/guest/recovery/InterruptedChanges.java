package org.quorate.guest.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.RecoveryListener;
import org.quorate.guest.clone.Clones;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.snapshot.Snapshots;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guests whose snapshot or template a daemon had in hand when it died, as their configurations
 * tell. A snapshot that was not whole is removed; everything else is brought to its end.
 */
public final class InterruptedChanges {
  private static final Logger log = LoggerFactory.getLogger(InterruptedChanges.class);

  /** Who works on the guest goes first. */
  private static final Duration NO_WAIT = Duration.ZERO;

  private final ConfigStore store;
  private final GuestLocks locks;
  private final Cluster cluster;
  private final Snapshots snapshots;
  private final Clones clones;
  private final RecoveryListener findings;

  /** Those that are not in order yet; filled when the daemon begins. */
  private final Set<VmId> left = ConcurrentHashMap.newKeySet();

  public InterruptedChanges(
      ConfigStore store,
      GuestLocks locks,
      Cluster cluster,
      Snapshots snapshots,
      Clones clones,
      RecoveryListener findings) {
    this.store = store;
    this.locks = locks;

    this.cluster = cluster;
    this.snapshots = snapshots;
    this.clones = clones;
    this.findings = findings;
  }

  /** Notes a guest for {@link #look} if something was begun. */
  public boolean find(VmId vmid, VmConfig config) {
    return (Clones.isBegun(config) || !inHand(config).isEmpty()) && left.add(vmid);
  }

  /** The snapshot with which a locked guest was left; empty without one. */
  private static String inHand(VmConfig config) {
    return config.get("lock").isEmpty()
        ? ""
        : ConfigLock.unfinishedRollback(config)
            .or(
                () ->
                    config.snapshots().stream()
                        .filter(name -> !state(config, name).isEmpty())
                        .filter(name -> !state(config, name).equals(Snapshots.LOST))
                        .findFirst())
            .orElse("");
  }

  private static String state(VmConfig config, String snapshot) {
    return config.snapshot(snapshot).orElseThrow().getOrDefault(ConfigLock.SNAPSHOT_STATE, "");
  }

  /** Says what the one before would have said to its task. */
  private record Told(VmId vmid, RecoveryListener findings) implements Progress {
    @Override
    public void line(String text) {
      findings.found(vmid, text);
    }

    @Override
    public void warn(String text) {
      findings.found(vmid, text);
    }
  }

  /** Looks once; what the cluster or a storage does not allow now is done the next time. */
  public void look() throws InterruptedException {
    for (VmId vmid : cluster.quorate() ? left : Set.<VmId>of()) {
      try (GuestLocks.Held held = locks.take(vmid, NO_WAIT)) {
        if (held != null) {
          finish(vmid);
          left.remove(vmid);
        }
      } catch (IOException | InvalidInput | Refused later) {
        log.warn("VM {} is locked by what was begun: {}", vmid, later.getMessage());
      }
    }
  }

  private void finish(VmId vmid) throws IOException, InterruptedException {
    if (!store.local().contains(vmid)) {
      return; // it runs elsewhere now
    }
    VmConfig config = store.require(vmid);
    VmConfig unlocked = config.without("lock");
    String snapshot = inHand(config);
    Progress told = new Told(vmid, findings);
    if (Clones.isBegun(config)) {
      clones.makeTemplate(vmid, unlocked, told);
    } else if (ConfigLock.unfinishedRollback(config).filter(snapshot::equals).isPresent()) {
      snapshots.goBack(vmid, config, snapshot, told);
    } else if (!snapshot.isEmpty()) {
      snapshots.remove(vmid, unlocked, snapshot, false, told);
    }
  }
}
