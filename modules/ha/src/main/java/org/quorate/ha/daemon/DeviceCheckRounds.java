package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.clusterfs.client.ClusterNode;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceSwitch;
import org.quorate.fencing.agent.SecretOption;
import org.quorate.fencing.ledger.Timestamp;
import org.quorate.ha.fencing.CheckSchedule;
import org.quorate.ha.fencing.device.FenceControl;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.FenceStates;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the other members' fence devices according to {@link CheckSchedule}. The master has the
 * first turn, since it is the node that would fence.
 */
final class DeviceCheckRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("fencer");
  private static final Duration IDLE = Duration.ofSeconds(10);

  /** Each check is a Python process; a few unresponsive devices must not delay all others. */
  private static final int PARALLEL_MAX = 4;

  private record Key(NodeName node, String fingerprint) {}

  private final FenceControl control;
  private final Supplier<FenceStates> states;
  private final Supplier<@Nullable NodeName> master;
  private final Supplier<Timestamp> clock;
  private final Runnable checked;
  private final LogOnce once = new LogOnce(LOG);

  /** The schedule of each switch; replaced by each round. */
  private Map<Key, CheckSchedule> schedules = Map.of();

  /** The number of rounds in which each node was absent; only grows. */
  private final Map<NodeName, Long> absences = new HashMap<>();

  /** Checks in progress; each removes itself when it ends. */
  private final Set<Key> running = ConcurrentHashMap.newKeySet();

  /** The configuration for which old records were last removed. */
  private FenceConfig pruned = FenceConfig.empty();

  /**
   * @param checked called after each check
   */
  DeviceCheckRounds(
      FenceControl control,
      Supplier<FenceStates> states,
      Supplier<@Nullable NodeName> master,
      Supplier<Timestamp> clock,
      Runnable checked) {
    this.control = control;
    this.states = states;
    this.master = master;
    this.clock = clock;
    this.checked = checked;
  }

  @Override
  public Duration run() {
    ClusterInfo info = control.membership().info().filter(ClusterInfo::clustered).orElse(null);
    if (info == null) {
      return IDLE;
    }
    Set<NodeName> absent =
        info.nodes().stream()
            .filter(node -> !node.member())
            .map(ClusterNode::name)
            .collect(Collectors.toSet());
    absent.forEach(node -> absences.merge(node, 1L, Long::sum));
    Duration next =
        info.quorate() && info.synced()
            ? new Reader(once)
                .read("the check results of the fence devices", () -> look(info, absent))
            : null;
    return next == null ? IDLE : next;
  }

  private Duration look(ClusterInfo info, Set<NodeName> absent) throws IOException {
    FenceStates now = states.get();
    Timestamp at = clock.get();
    long nextMs = at.monotonicMs() + IDLE.toMillis();
    Map<Key, CheckSchedule> fresh = new HashMap<>();
    for (ClusterNode other : info.nodes()) {
      int rank = checkers(info, other.name()).indexOf(info.node());
      for (FenceStates.Checked one : now.of(other.name())) {
        Key key = new Key(other.name(), one.device().fingerprint());
        String occasion = occasion(one);
        CheckSchedule schedule =
            schedules.getOrDefault(key, CheckSchedule.of(occasion, one.check()));
        if (other.member() && rank >= 0 && !running.contains(key)) {
          schedule = schedule.seen(occasion, one.check(), at);
          if (schedule.turnAtMs(rank) > at.monotonicMs()) {
            nextMs = Math.min(nextMs, schedule.turnAtMs(rank));
          } else if (running.size() < PARALLEL_MAX) {
            schedule = schedule.started(at);
            start(key, one.device());
          }
        }
        fresh.put(key, schedule);
      }
    }
    schedules = fresh;
    if (!now.config().equals(pruned)) {
      new FenceCheckFiles(control.files()).prune(absent);
      pruned = now.config();
    }
    return Duration.ofMillis(nextMs - at.monotonicMs());
  }

  /** The members that check a node, in the order of their turns. */
  private List<NodeName> checkers(ClusterInfo info, NodeName checkedNode) {
    NodeName first = master.get();
    return info.nodes().stream()
        .filter(node -> node.member() && !node.name().equals(checkedNode))
        .sorted(
            Comparator.comparing((ClusterNode node) -> !node.name().equals(first))
                .thenComparing(ClusterNode::nodeid))
        .map(ClusterNode::name)
        .toList();
  }

  /**
   * A value that changes when the node rejoins or a secret changes; the fingerprint omits secrets.
   */
  private String occasion(FenceStates.Checked one) throws IOException {
    Map<String, String> options = one.device().options();
    StringBuilder occasion =
        new StringBuilder(absences.getOrDefault(one.node(), 0L) + " " + options.hashCode());
    for (SecretOption secret : SecretOption.values()) {
      occasion.append(' ').append(secretHash(secret.file(options).orElse(null)));
    }
    return occasion.toString();
  }

  /** Returns 0 for a file that the agent cannot use either; the check then reports the reason. */
  private int secretHash(@Nullable String file) throws IOException {
    if (file == null || file.contains("..") || !control.files().tree().exists("priv/" + file)) {
      return 0;
    }
    try {
      return control.files().tree().read("priv/" + file).orElse("").hashCode();
    } catch (IOException | InvalidInput unusable) {
      return 0;
    }
  }

  private void start(Key key, FenceSwitch device) {
    running.add(key);
    Thread.ofVirtual()
        .name("check " + device.name())
        .start(() -> {
          try {
            var unused = control.checker().check(key.node(), device);
          } catch (IOException failed) {
            LOG.warn(
                "cannot record the check of fence device '{}' of {}: {}",
                device.name(),
                key.node(),
                ErrorText.describe(failed));
          } catch (InterruptedException stop) {
            Thread.currentThread().interrupt();
          } finally {
            running.remove(key);
            checked.run();
          }
        });
  }
}
