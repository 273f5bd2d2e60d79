package org.quorate.guest.migration;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.StorageId;

/**
 * The target storages of disks that are copied to another node.
 *
 * @param pairs maps source storages to target storages
 * @param others the target for all other storages; empty for the storage of the same name
 */
public record TargetStorages(Map<StorageId, StorageId> pairs, Optional<StorageId> others) {
  /** Maps each storage to the one of the same name. */
  public static final TargetStorages SAME = new TargetStorages(Map.of(), Optional.empty());

  private static final String SAME_WORD = "1";

  public TargetStorages {
    pairs = Map.copyOf(pairs);
  }

  /**
   * Parses {@code 1}, {@code fast} or {@code local:fast,slow:ceph}.
   *
   * @throws InvalidInput if it maps a storage twice, or is empty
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
            Message.of(
                "migration.invalid-storage-mapping",
                "'{value}' is not a valid storage mapping: use 1 to keep the storage IDs, a list SOURCE:TARGET,SOURCE:TARGET, or one target storage for all disks",
                Quoted.of(text)));
      }
    }
    return new TargetStorages(pairs, others);
  }

  /**
   * The target storage of a disk.
   *
   * @param shared whether the disk is on shared storage; only an explicit pair moves it then
   * @return empty if the disk stays where it is
   */
  public Optional<StorageId> of(StorageId storage, boolean shared) {
    Optional<StorageId> named = Optional.ofNullable(pairs.get(storage));
    return shared
        ? named.filter(to -> !to.equals(storage))
        : named.or(() -> others).or(() -> Optional.of(storage));
  }
}
