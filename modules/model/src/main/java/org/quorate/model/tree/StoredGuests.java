package org.quorate.model.tree;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The configurations of all guests, as {@link Tree#guests} found them. Immutable. */
public final class StoredGuests {
  /** For code that is to read each file itself. */
  public static final StoredGuests NONE = new StoredGuests(Map.of());

  private final Map<String, StoredGuest> byPath;
  private final List<StoredGuest> all;

  StoredGuests(Map<String, StoredGuest> byPath) {
    this.byPath = byPath;
    this.all = byPath.values().stream().sorted(Comparator.comparing(StoredGuest::id)).toList();
  }

  /** In the order of their IDs. */
  public List<StoredGuest> all() {
    return all;
  }

  /** The guest whose configuration has this path below {@code /etc/pve}. */
  public Optional<StoredGuest> at(String path) {
    return Optional.ofNullable(byPath.get(path));
  }
}
