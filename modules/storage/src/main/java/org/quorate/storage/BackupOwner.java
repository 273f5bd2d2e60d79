package org.quorate.storage;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.datastore.format.DamagedData;
import org.quorate.tree.identity.GuestUid;

/**
 * Whose a backup is, as it was recorded with it: in the manifest in a datastore, and otherwise in a
 * file beside the archive.
 *
 * @param cluster see {@link org.quorate.tree.identity.ClusterIdentity}
 * @param guest empty for a backup of the cluster configuration
 * @param order greater than that of the owner's earlier backups on the storage, whatever the clock
 *     showed; with a correct clock, the backup's time in seconds since 1970
 */
public record BackupOwner(String cluster, Optional<GuestUid> guest, long order) {
  private static final String CLUSTER = "cluster";
  private static final String GUEST = "guest";
  private static final String ORDER = "order";

  /** Empty if they name no owner. */
  public static Optional<BackupOwner> of(Map<String, String> attributes) throws DamagedData {
    if (!attributes.containsKey(CLUSTER)) {
      return Optional.empty();
    }
    String cluster = attributes.get(CLUSTER);
    String order = attributes.getOrDefault(ORDER, "");
    Optional<GuestUid> guest = GuestUid.parse(attributes.getOrDefault(GUEST, ""));
    if (!order.matches("[0-9]{1,18}") || guest.isPresent() != attributes.containsKey(GUEST)) {
      throw DamagedData.format();
    }
    return Optional.of(new BackupOwner(cluster, guest, Long.parseLong(order)));
  }

  /** Reads {@link #text}. */
  public static BackupOwner parse(String text) throws DamagedData {
    Map<String, String> attributes = new TreeMap<>();
    text.lines()
        .map(line -> line.split(": ", 2))
        .filter(parts -> parts.length == 2)
        .forEach(parts -> attributes.put(parts[0], parts[1].strip()));
    return of(attributes).orElseThrow(DamagedData::format);
  }

  /** For a manifest. */
  public Map<String, String> attributes() {
    Map<String, String> all = new TreeMap<>(Map.of(CLUSTER, cluster, ORDER, Long.toString(order)));
    guest.ifPresent(uid -> all.put(GUEST, uid.value()));
    return all;
  }

  public String text() {
    return attributes().entrySet().stream()
        .map(attribute -> attribute.getKey() + ": " + attribute.getValue() + "\n")
        .collect(Collectors.joining());
  }
}
