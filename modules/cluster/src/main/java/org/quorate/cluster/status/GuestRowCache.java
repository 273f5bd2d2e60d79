package org.quorate.cluster.status;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.status.GuestConfigs.Guest;

/** Caches the guests' rows: of thousands, only a few change between two queries. */
final class GuestRowCache {
  /**
   * The inputs of a row.
   *
   * @param state as the guest's node reports it
   */
  record Made(
      Map<String, Object> state, @Nullable String haState, @Nullable String pool, GuestRow row) {
    private boolean isOf(
        Map<String, Object> nowState, @Nullable String nowHaState, @Nullable String nowPool) {
      return Objects.equals(haState, nowHaState)
          && Objects.equals(pool, nowPool)
          && state.equals(nowState);
    }
  }

  private final Map<Guest, Made> before;

  /** Keyed by identity: the object stays the same while the guest's file is unchanged. */
  private final Map<Guest, Made> now;

  GuestRowCache() {
    before = Map.of();
    now = new IdentityHashMap<>();
  }

  /** Starts the cache of a new query. */
  GuestRowCache(GuestRowCache last) {
    before = last.now;
    now = new IdentityHashMap<>(before.size());
  }

  GuestRow row(
      Guest guest,
      Map<String, Object> state,
      @Nullable String haState,
      @Nullable String pool,
      Supplier<ReportedGuest> make) {
    Made made = before.get(guest);
    if (made == null || !made.isOf(state, haState, pool)) {
      made = new Made(state, haState, pool, new GuestRow(make.get()));
    }
    now.put(guest, made);
    return made.row();
  }

  /** The last row from the same configuration, whatever the guest's state was. */
  Optional<ReportedGuest> previous(Guest guest) {
    return Optional.ofNullable(before.get(guest)).map(made -> made.row().guest());
  }
}
