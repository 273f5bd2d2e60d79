package org.quorate.guest.migration;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;

/**
 * Where the disks of a guest go that are copied to another node.
 *
 * @param pairs from a storage to another one
 * @param others for disks on all other storages; empty for the storage of the same name
 */
public record TargetStorages(Map<StorageId, StorageId> pairs, Optional<StorageId> others) {
  /** Each disk goes to the storage that has the name of its own. */
  public static final TargetStorages SAME = new TargetStorages(Map.of(), Optional.empty());

  private static final String SAME_WORD = "1";

  public TargetStorages {
    pairs = Map.copyOf(pairs);
  }

  /**
   * Reads {@code 1}, {@code fast} or {@code local:fast,slow:ceph}.
   *
   * @throws InvalidInput when it says two things of one storage, or nothing
   */
  public static TargetStorages parse(String text) {
    Map<StorageId, StorageId> pairs = new TreeMap<>();
    Optional<StorageId> others = Optional.empty();
    for (String part : text.strip().split("[,;\\s]+", -1)) {
      int colon = part.indexOf(':');
      boolean twice;
      if (colon < 0) {
        twice = others.isPresent() || part.equals(SAME_WORD) && text.strip().length() > 1;
        others = part.equals(SAME_WORD) ? others : Optional.of(new StorageId(part));
      } else {
        StorageId from = new StorageId(part.substring(0, colon));
        twice = pairs.put(from, new StorageId(part.substring(colon + 1))) != null;
      }
      if (twice) {
        throw new InvalidInput(
            "'"
                + Quoted.of(text)
                + "' does not say where disks go: use 1 for the storages of the same name, or"
                + " FROM:TO,FROM:TO, or one storage for all");
      }
    }
    return new TargetStorages(pairs, others);
  }

  /**
   * The storage for a disk.
   *
   * @param shared whether every node sees the disk where it is: then only a pair moves it
   * @return empty when the disk stays where it is
   */
  public Optional<StorageId> of(StorageId storage, boolean shared) {
    Optional<StorageId> named = Optional.ofNullable(pairs.get(storage));
    return shared
        ? named.filter(to -> !to.equals(storage))
        : named.or(() -> others).or(() -> Optional.of(storage));
  }
}
