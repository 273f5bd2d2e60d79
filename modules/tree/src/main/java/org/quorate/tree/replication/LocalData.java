package org.quorate.tree.replication;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * {@code /etc/pve/nodes/NODE/local-data}: the identities of a node's installation and local
 * storages, and what became of the volumes that the cluster expects there. See
 * docs/internals/design/0014-replication.md.
 *
 * <pre>
 * installation IDENTITY SECONDS
 * storage ID IDENTITY
 * disk VMID VOLUME IDENTITY STORAGE-IDENTITY STATE
 * replica VMID VOLUME POINT STATE
 * </pre>
 *
 * @param reinstalledSeconds when this installation replaced another, since 1970; 0 if it did not
 * @param disks of the node's own guests: the replicated ones, and others that are missing
 * @param gaps the volumes of recovery points that the node does not have
 */
public record LocalData(
    String installation,
    long reinstalledSeconds,
    SortedMap<String, String> storages,
    List<Disk> disks,
    List<Gap> gaps) {
  /** In place of an identity that is not known. */
  public static final String UNKNOWN = "-";

  /** In place of an identity that has ended; no other is equal to it. */
  public static final String ENDED = "ended";

  /** Of a node that has published nothing, such as one of release 0.3.0. */
  public static final LocalData NONE =
      new LocalData(UNKNOWN, 0, new TreeMap<>(), List.of(), List.of());

  /** What became of a volume. */
  public enum State {
    PRESENT(Message.of("replica.disk.present", "is present")),
    UNAVAILABLE(Message.of("replica.disk.unavailable", "is on an unavailable storage")),
    MISSING(Message.of("replica.disk.missing", "does not exist")),
    REPLACED(Message.of("replica.disk.replaced", "is not the volume that was replicated"));

    private final Message text;

    State(Message text) {
      this.text = text;
    }
  }

  /**
   * A disk of one of the node's guests.
   *
   * @param identity as in {@link ReplicaCatalog#disks()}
   * @param storage the identity of the storage on which it was first seen
   */
  public record Disk(VmId guest, String volume, String identity, String storage, State state) {
    /** After a look at its storage, which has that identity now. */
    public Disk seen(String storageNow, boolean exists) {
      boolean same = storage.equals(UNKNOWN) || storage.equals(storageNow);
      if (exists) {
        return same ? with(storageNow, State.PRESENT) : with(storage, State.REPLACED);
      }
      // Another storage may only hide its own. From its own storage, it was deleted.
      return with(same ? ENDED : storage, State.MISSING);
    }

    public Disk unavailable() {
      return with(storage, State.UNAVAILABLE);
    }

    private Disk with(String on, State now) {
      return new Disk(guest, volume, identity, on, now);
    }

    public boolean isPresent() {
      return state == State.PRESENT;
    }

    /** For example {@code 'tank:vm-100-disk-0' does not exist}. */
    public Message problem() {
      return Message.of("replica.disk.problem", "'{volume}' {state}", volume, state.text);
    }
  }

  /** It names its recovery point, so it says nothing about the next one. */
  public record Gap(VmId guest, String volume, String point, State state) {}

  public LocalData {
    storages = Collections.unmodifiableSortedMap(new TreeMap<>(storages));
    disks = List.copyOf(disks);
    gaps = List.copyOf(gaps);
  }

  /** The file's path below {@code /etc/pve}. */
  public static String path(NodeName node) {
    return "nodes/" + node + "/local-data";
  }

  public static LocalData read(ReplicaLookup.Files files, NodeName node) throws IOException {
    return files.read(path(node)).map(LocalData::parse).orElse(NONE);
  }

  public List<Disk> disks(VmId guest) {
    return disks.stream().filter(disk -> disk.guest().equals(guest)).toList();
  }

  /**
   * A disk that is missed before it was ever seen is taken to be on the storage that was there
   * last. Otherwise a storage that was unmounted meanwhile would look like a deletion.
   */
  public Disk withLastStorage(Disk disk) {
    String id = disk.volume().substring(0, Math.max(0, disk.volume().indexOf(':')));
    return disk.storage().equals(UNKNOWN)
        ? disk.with(storages.getOrDefault(id, UNKNOWN), disk.state())
        : disk;
  }

  public List<Gap> gaps(VmId guest) {
    return gaps.stream().filter(gap -> gap.guest().equals(guest)).toList();
  }

  /** Why the node cannot provide a volume of one of its recovery points. */
  Optional<ReplicaState.Reason> lack(VmId guest, RecoveryPoint point, String volume) {
    return gaps(guest).stream()
        .filter(gap -> gap.point().equals(point.id()) && gap.volume().equals(volume))
        .findFirst()
        .map(gap ->
            gap.state() == State.UNAVAILABLE
                ? ReplicaState.Reason.UNAVAILABLE
                : ReplicaState.Reason.LOST);
  }

  /** Another host takes the node's name: no replica counts until that host has verified it. */
  public LocalData ended(NodeName node, Map<VmId, ReplicaCatalog> catalogs) {
    List<Gap> all = new ArrayList<>();
    catalogs.forEach((guest, catalog) -> {
      for (RecoveryPoint point : catalog.replica(node).stream().toList()) {
        point
            .disks()
            .keySet()
            .forEach(volume -> all.add(new Gap(guest, volume, point.id(), State.MISSING)));
      }
    });
    return new LocalData(ENDED, reinstalledSeconds, new TreeMap<>(), disks, all);
  }

  /** Reads any text; damaged lines are skipped. */
  public static LocalData parse(String text) {
    String installation = UNKNOWN;
    long seconds = 0;
    SortedMap<String, String> storages = new TreeMap<>();
    List<Disk> disks = new ArrayList<>();
    List<Gap> gaps = new ArrayList<>();
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      try {
        switch (words[0]) {
          case "installation" -> {
            seconds = Long.parseLong(words[2]);
            installation = words[1];
          }
          case "storage" -> storages.put(words[1], words[2]);
          case "disk" ->
              disks.add(
                  new Disk(
                      VmId.parse(words[1]), words[2], words[3], words[4], State.valueOf(words[5])));
          case "replica" ->
              gaps.add(new Gap(VmId.parse(words[1]), words[2], words[3], State.valueOf(words[4])));
          default -> {}
        }
      } catch (IllegalArgumentException | IndexOutOfBoundsException damaged) {
        // The node writes it again.
      }
    }
    return new LocalData(installation, seconds, storages, disks, gaps);
  }

  public String text() {
    List<String> lines = new ArrayList<>();
    lines.add("installation " + installation + " " + reinstalledSeconds);
    storages.forEach((id, identity) -> lines.add("storage " + id + " " + identity));
    for (Disk disk : disks) {
      lines.add(
          "disk %s %s %s %s %s"
              .formatted(disk.guest, disk.volume, disk.identity, disk.storage, disk.state));
    }
    for (Gap gap : gaps) {
      lines.add("replica %s %s %s %s".formatted(gap.guest, gap.volume, gap.point, gap.state));
    }
    return String.join("\n", lines) + "\n";
  }
}
