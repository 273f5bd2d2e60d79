package org.quorate.fencing.ledger;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.model.NodeName;

/**
 * One node's complete state about the loss of another node.
 *
 * @param view the last {@link LedgerInput.View}
 * @param evidence entries since the node was lost, oldest first; empty while it is a member
 * @param history evidence of earlier losses that ended with a return, oldest first
 * @param nextRun number for the next agent run
 * @param absence null while the node is a member or the ledger is suspended
 * @param proven the proof for this absence; it stays valid while a wider one is sought
 */
public record Ledger(
    NodeName node,
    Phase phase,
    LedgerInput.View view,
    List<FenceDevice> devices,
    List<Evidence> evidence,
    List<List<Evidence>> history,
    long nextRun,
    @Nullable Absence absence,
    Phase.@Nullable ProvenOff proven) {

  /**
   * The entries kept per loss: the first ones show how it began, and the last ones its current
   * state.
   */
  public static final int EVIDENCE_MAX = 48;

  /** How many of the first entries are kept when the limit is reached. */
  static final int EVIDENCE_HEAD = 8;

  /** Earlier losses kept. */
  public static final int HISTORY_MAX = 10;

  private static final LedgerInput.View UNSEEN = new LedgerInput.View(false, false, false, false);

  public Ledger {
    devices = List.copyOf(devices);
    evidence = List.copyOf(evidence);
    history = history.stream().map(List::copyOf).toList();
  }

  /** A node about which nothing is known yet. */
  public static Ledger of(NodeName node) {
    return new Ledger(
        node, new Phase.Present(), UNSEEN, List.of(), List.of(), List.of(), 1, null, null);
  }

  /** The complete proof, if there is one. Only with it may the node's locks be broken. */
  public Optional<Phase.ProvenOff> provenOff() {
    return Optional.ofNullable(proven);
  }

  /**
   * The names of the devices whose {@linkplain LedgerInput.DeviceSilent silence} would save time.
   *
   * @param suspected whether the node may have to be fenced soon
   */
  public List<String> worthProbing(boolean suspected) {
    if (phase instanceof Phase.ProvenOff || !(suspected || phase instanceof Phase.Fencing)) {
      return List.of();
    }
    List<FenceDevice> usable = FenceDevice.usable(devices);
    int priority =
        phase instanceof Phase.Fencing fencing
            ? fencing.priority()
            : usable.stream().mapToInt(FenceDevice::priority).min().orElse(0);
    return usable.stream()
        .filter(one -> one.priority() == priority && FenceDevice.yieldsIfSilent(devices, priority))
        .map(FenceDevice::name)
        .toList();
  }

  /** The devices that can supply the proof that is missing. */
  static List<FenceDevice> useful(
      List<FenceDevice> devices, LedgerInput.View view, Phase.@Nullable ProvenOff proven) {
    boolean powerOnly = proven != null || view.wholeHost() && !view.needed();
    return powerOnly ? devices.stream().filter(device -> !device.storage()).toList() : devices;
  }

  /** Appends, dropping from the middle when the limit is reached. */
  static List<Evidence> append(List<Evidence> entries, Evidence entry) {
    List<Evidence> longer = new ArrayList<>(entries);
    if (longer.size() >= EVIDENCE_MAX) {
      longer.remove(EVIDENCE_HEAD);
    }
    longer.add(entry);
    return longer;
  }

  /** The monotonic millisecond at which a {@link LedgerInput.Tick} is due, or MAX_VALUE. */
  public long wakeAtMs(FencePolicy policy) {
    long leaseMs =
        absence == null || !view.needed() || proven != null
            ? Long.MAX_VALUE
            : absence.leaseEndsAtMs();
    return switch (phase) {
      case Phase.Settling(long since) -> Math.min(leaseMs, since + policy.settleMs(view));
      case Phase.Fencing fencing ->
          fencing.runs().stream()
              .mapToLong(DeviceRun::wakeAtMs)
              .reduce(
                  Math.min(leaseMs, fencing.fallbackAtMs(useful(devices, view, proven), policy)),
                  Math::min);
      case Phase.Waiting ignored -> leaseMs;
      case Phase.Present ignored -> Long.MAX_VALUE;
      case Phase.Suspended ignored -> Long.MAX_VALUE;
      case Phase.ProvenOff ignored -> Long.MAX_VALUE;
    };
  }
}
