package org.quorate.storage.node;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeReservations.Hold;

/**
 * Activates volumes for commands that read or write them directly, as {@code pvesm export} does.
 * These commands run in this daemon, so their reservations end with it.
 */
public final class VolumeActivations {
  /** What the caller does with an active volume. */
  public enum Use {
    READ,
    WRITE
  }

  private record Key(VolumeId volume, Use use) {}

  private final Storages storages;

  /** One for each activation with a use, until its deactivation. Guarded by this. */
  private final Map<Key, Deque<Hold>> holds = new HashMap<>();

  public VolumeActivations(Storages storages) {
    this.storages = storages;
  }

  public void activate(VolumeId volume, Optional<Use> use) throws IOException {
    Hold hold = use.isPresent() ? reserve(volume, use.get()) : () -> {};
    boolean active = false;
    try {
      storages.activate(volume);
      active = true;
    } finally {
      if (!active) {
        hold.close();
      }
    }
    use.ifPresent(given -> keep(new Key(volume, given), hold));
  }

  public void deactivate(VolumeId volume, Optional<Use> use) throws IOException {
    try (Hold ended = use.flatMap(given -> take(new Key(volume, given))).orElse(() -> {})) {
      storages.deactivate(volume);
    }
  }

  private Hold reserve(VolumeId volume, Use use) throws IOException {
    return switch (use) {
      case READ -> storages.reservations().holdToRead(Optional.empty(), List.of(volume));
      case WRITE -> storages.reservations().hold(Optional.empty(), List.of(volume));
    };
  }

  private synchronized void keep(Key key, Hold hold) {
    holds.computeIfAbsent(key, _ -> new ArrayDeque<>()).add(hold);
  }

  private synchronized Optional<Hold> take(Key key) {
    Optional<Hold> hold = Optional.ofNullable(holds.get(key)).map(Deque::remove);
    holds.values().removeIf(Deque::isEmpty);
    return hold;
  }
}
