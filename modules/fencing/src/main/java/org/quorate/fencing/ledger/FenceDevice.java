package org.quorate.fencing.ledger;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.ServiceId;

/**
 * One way to keep a node from writing, as input for fencing decisions.
 *
 * @param name unique among the node's devices
 * @param priority the smallest is tried first; devices of one priority (two power supplies) must
 *     all be proven off; larger ones are the fallback
 * @param storage it cuts the node off from its guests' disks instead of cutting its power
 * @param verified see {@link DeviceCheck}; a storage needs no check
 * @param offTimeoutMs how long "off" may take, if that is longer than the policy allows
 * @param guests for a storage, those of the node's guests whose disks it fences
 */
public record FenceDevice(
    String name,
    int priority,
    boolean storage,
    boolean verified,
    long offTimeoutMs,
    Set<ServiceId> guests) {
  public FenceDevice {
    guests = Set.copyOf(guests);
  }

  /** Without guests: see {@link #fencing}. */
  public FenceDevice(
      String name, int priority, boolean storage, boolean verified, long offTimeoutMs) {
    this(name, priority, storage, verified, offTimeoutMs, Set.of());
  }

  /** With the time limit of the policy. */
  public FenceDevice(String name, int priority, boolean storage, boolean verified) {
    this(name, priority, storage, verified, 0);
  }

  /** A verified switch of the node's power. */
  public FenceDevice(String name, int priority) {
    this(name, priority, false, true);
  }

  /** A storage with the guests whose disks it fences; a power switch stays as it is. */
  public FenceDevice fencing(Set<ServiceId> onStorage) {
    return storage
        ? new FenceDevice(name, priority, true, verified, offTimeoutMs, onStorage)
        : this;
  }

  /**
   * The devices that may be switched off. An unverified one may belong to another machine, and its
   * "off" proves nothing; neither does that of the other power supplies of its priority.
   */
  public static List<FenceDevice> usable(List<FenceDevice> all) {
    return all.stream()
        .filter(
            one -> all.stream().allMatch(peer -> peer.priority != one.priority || peer.verified))
        .toList();
  }

  /** A usable device of the priority after this one. */
  static Optional<FenceDevice> next(List<FenceDevice> all, int priority) {
    return usable(all).stream()
        .filter(device -> device.priority > priority)
        .min(Comparator.comparingInt(FenceDevice::priority));
  }

  /**
   * Whether the next priority starts at once if a device of this one is silent. Storage fencing
   * keeps its wait: if the silence is brief, it would leave a node running that could be powered
   * off.
   */
  static boolean yieldsIfSilent(List<FenceDevice> all, int priority) {
    return next(all, priority).filter(device -> !device.storage).isPresent();
  }
}
