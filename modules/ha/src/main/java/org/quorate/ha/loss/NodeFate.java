package org.quorate.ha.loss;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.quorate.ha.LockName;
import org.quorate.ha.fencing.StorageFencing;
import org.quorate.ha.fencing.driver.GuardedDisks;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.ha.profile.ProfileSettings;
import org.quorate.ha.situation.Situation;
import org.quorate.ha.status.LrmStatus;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * How a node outside the quorate partition is kept from writing.
 *
 * @param delayMs from the loss until the method is used
 * @param selfFencing what it does at the end of its lease, if it still runs
 * @param fencedStorages the storages that reject its writes
 */
record NodeFate(Method method, long delayMs, Reaction selfFencing, List<String> fencedStorages) {
  /**
   * The fencer waits this long for a device before it tries the next priority, and twice as long
   * before a storage.
   */
  private static final long FALLBACK_MS = 5_000;

  /** The proof that lets its guests fail over. */
  enum Method {
    NOT_NEEDED,
    DISARMED,
    DEVICE,
    CONFIRMATION,
    STORAGE,
    TIMEOUT,
    OPERATOR;

    Message text() {
      return switch (this) {
        case NOT_NEEDED -> Message.of("loss.not-fenced", "it has no HA guests, and is not fenced");
        case DISARMED -> Message.of("loss.disarmed", "HA is disarmed");
        case DEVICE -> Message.of("loss.fenced-by-device", "a fence device powers it off");
        case CONFIRMATION ->
            Message.of(
                "loss.fenced-by-confirmation",
                "it confirms over another network that its HA guests are held");
        case STORAGE -> Message.of("loss.fenced-by-storage", "the storage rejects its writes");
        case TIMEOUT ->
            Message.of(
                "loss.fenced-by-timeout", "its guests wait until its lease or HA lock has expired");
        case OPERATOR ->
            Message.of(
                "loss.fenced-by-operator", "nothing fails over before 'quorate fence confirm'");
      };
    }
  }

  /** What a node without quorum does about its HA guests. */
  enum Reaction {
    NONE,
    HOLD,
    STOP,
    RESET
  }

  private NodeFate(Method method, long delayMs, Reaction selfFencing) {
    this(method, delayMs, selfFencing, List.of());
  }

  static NodeFate of(
      NodeName node, Damage damage, Partition partition, Situation situation, HaFiles files)
      throws IOException {
    if (situation.status().disarm() != null) {
      return new NodeFate(Method.DISARMED, 0, Reaction.NONE);
    }
    boolean active =
        situation.status().services().values().stream()
            .anyMatch(record -> record.node().equals(node) && record.isActive());
    ProfileSettings settings = settings(files);
    LrmStatus lrm = situation.lrms().get(node);
    OptionalLong promise = lrm == null ? OptionalLong.empty() : lrm.promise();
    Reaction reaction =
        active
            ? reaction(
                settings,
                promise.isPresent(),
                files.isBesideProxmoxVe(),
                damage.cluster.lacksWatchdog(node))
            : Reaction.NONE;
    boolean needed =
        situation.status().services().values().stream()
            .anyMatch(record ->
                record.node().equals(node)
                    || (node.equals(situation.status().masterNode())
                        && !partition.nodes().contains(record.node())));
    if (!needed || !partition.count().isQuorate()) {
      return new NodeFate(Method.NOT_NEEDED, 0, reaction);
    }

    RemainingFencing fencing = RemainingFencing.of(node, damage, partition);
    long delayMs =
        Optional.ofNullable(situation.members().get(node))
                .map(Situation.Member::fenceDelayMs)
                .orElse(0L)
            + fencing.skipped() * FALLBACK_MS;
    if (!fencing.devices().isEmpty()) {
      return reaction == Reaction.HOLD && damage.answers(node, partition.nodes())
          ? new NodeFate(
              Method.CONFIRMATION,
              Math.max(delayMs, promise.orElse(0) - settings.watchdogSeconds() * 1000L),
              reaction)
          : new NodeFate(Method.DEVICE, delayMs, reaction);
    }
    if (!fencing.storages().isEmpty()
        && storageSuffices(node, fencing.storages(), situation, files)) {
      return new NodeFate(
          Method.STORAGE,
          delayMs + (fencing.skipped() > 0 ? FALLBACK_MS : 0),
          reaction,
          fencing.storages());
    }
    return new NodeFate(
        damage.cluster.lacksWatchdog(node) ? Method.OPERATOR : Method.TIMEOUT, 0, reaction);
  }

  private static ProfileSettings settings(HaFiles files) throws IOException {
    try {
      return new ProfileFiles(files).settings();
    } catch (InvalidInput invalid) {
      return ProfileSettings.of(Map.of());
    }
  }

  private static Reaction reaction(
      ProfileSettings settings, boolean lease, boolean besideProxmoxVe, boolean noWatchdog) {
    if (!noWatchdog && !settings.guestsFirst().orElse(lease)) {
      return Reaction.RESET;
    }
    return lease && !besideProxmoxVe ? Reaction.HOLD : Reaction.STOP;
  }

  private static boolean storageSuffices(
      NodeName node, List<String> storages, Situation situation, HaFiles files) throws IOException {
    GuardedDisks disks = new GuardedDisks(files);
    Set<ServiceId> guarded = new HashSet<>();
    for (Map.Entry<ServiceId, Situation.Guest> guest : situation.guests().entrySet()) {
      if (guest.getValue().home().equals(node)
          && guest.getValue().disks().stream()
              .allMatch(disk -> disk.everywhere() || storages.contains(disk.storage()))
          && disks.of(guest.getKey(), node).isPresent()) {
        guarded.add(guest.getKey());
      }
    }
    return StorageFencing.suffices(
        node,
        situation.status(),
        node.equals(situation.status().masterNode()) ? Set.of(LockName.MANAGER) : Set.of(),
        guarded::contains);
  }

  /** The node as the simulation is to fence it. */
  Situation.Member applyTo(Situation.Member member) {
    return new Situation.Member(
        member.votes(),
        member.presence(),
        method == Method.DEVICE || method == Method.CONFIRMATION || method == Method.STORAGE,
        member.memoryBytes(),
        delayMs,
        member.fenceWarnings());
  }
}
