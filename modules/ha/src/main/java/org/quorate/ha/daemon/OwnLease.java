package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.fencing.lease.Lease;
import org.quorate.ha.round.LeaseRules;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.watchdog.WatchdogSettings;
import org.quorate.ha.watchdog.WatchdogState;

/**
 * This node's lease: chosen anew in every round, put into force when the others may rely on it, and
 * shown to people with the watchdog's state. Used by the LRM's rounds alone, except where noted.
 */
final class OwnLease {
  /** As often as signs of life. */
  private static final Duration SHOW_WATCHDOG = Duration.ofSeconds(9);

  /** Status values do not outlive the cluster file system's daemon. */
  private static final Duration SHOW_AGAIN = Duration.ofSeconds(30);

  private final Node node;
  private final ProfileChooser profiles;
  private final LogOnce once;

  /** Null until the cluster was seen whole for the first time; then the last choice. */
  private ProfileChooser.@Nullable Chosen chosen;

  /** Of the last choice; read by the fencer's rounds. */
  private volatile boolean leasesCount;

  /** What people were last shown, without the seconds left; empty = nothing yet. */
  private String shown = "";

  /** When that was. */
  private long shownMs;

  OwnLease(Node node, ProfileChooser profiles, LogOnce once) {
    this.node = node;
    this.profiles = profiles;
    this.once = once;
  }

  /** Whether a lost node's promise may be believed, by what this node last saw. */
  boolean leasesCount() {
    return leasesCount;
  }

  /** Chooses, if the cluster can be seen whole: a member not heard yet is not known to be ours. */
  void choose() {
    Optional<ClusterInfo> info = node.cluster().info().filter(ClusterInfo::clustered);
    if (info.isEmpty() || !info.get().quorate() || !info.get().synced()) {
      return;
    }
    ProfileChooser.Chosen now;
    try {
      now = profiles.look(info.get());
      once.over("profile");
    } catch (IOException away) {
      once.warn("profile", "keeping the current profile: " + away.getMessage());
      return;
    }
    leasesCount = now.leasesCount();
    if (!node.watchdog().isReadyFor(now.terms().lease())) {
      return; // what was chosen before stays in force, and promised
    }
    chosen = now;
    Optional<Lease> inForce = node.watchdog().terms().map(WatchdogSettings::lease);
    if (LeaseRules.countsAtOnce(inForce, now.terms().lease(), now.choice().promiseMs())) {
      node.watchdog().adopt(now.terms());
    }
  }

  /** The status with this node's promise; empty while there is nothing to promise. */
  Optional<LrmStatus> promisedIn(LrmStatus status) {
    return Optional.ofNullable(chosen).map(now -> status.promising(now.choice().promiseMs()));
  }

  /** The others can read the promise. */
  void told() {
    if (chosen != null) {
      node.watchdog().adopt(chosen.terms());
    }
  }

  /** For {@code ha-manager status}: when something changed, and from time to time. */
  void show() {
    ProfileChooser.Chosen now = chosen;
    if (now == null) {
      return;
    }
    WatchdogState state = node.watchdog().state();
    String profile = now.choice().profile().text() + ", " + now.choice().reason();
    String what = state.driver() + state.armed() + state.over() + state.holders() + profile;
    long nowMs = node.monotonicMs().getAsLong();
    boolean due =
        !what.equals(shown)
            || nowMs - shownMs >= (state.armed() ? SHOW_WATCHDOG : SHOW_AGAIN).toMillis();
    if (due && node.cluster().publish(WatchdogState.KEY, state.text() + "; profile " + profile)) {
      shown = what;
      shownMs = nowMs;
    }
  }
}
