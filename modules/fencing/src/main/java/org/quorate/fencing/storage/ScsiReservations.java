package org.quorate.fencing.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Persistent reservations of SCSI disks that all nodes share, on iSCSI or Fibre Channel. Each node
 * registers a key of its own with each disk; a lost node's key is taken away, and the disk's server
 * refuses what that node still writes.
 *
 * <p>A host registers by itself only while nobody is refused, which is so until the keys of all
 * nodes are there: only then the disk is reserved. From then on a host without its key was fenced,
 * or is new, and nothing of old may run there when it registers. fence_scsi(8) registers whoever
 * asks, also a host that sleeps while it is fenced and then goes on.
 */
public final class ScsiReservations implements StorageFence {
  /** "quor", and then the node's number in corosync.conf. */
  private static final long KEYS = 0x71756f72L << 32;

  /** Exit code of sg_persist: another host's reservation, or no key of one's own. */
  private static final int CONFLICT = 24;

  /** Exit code of sg_persist: the disk's server does not know this. */
  private static final int ILLEGAL = 5;

  /** What the cluster's files say. */
  public interface Setup {
    /** Storages whose disks are reserved; see {@link ScsiDisks}. */
    Set<String> storages() throws IOException;

    /** All nodes, with their numbers in corosync.conf. */
    Map<String, Integer> nodes() throws IOException;

    /** This node. */
    String self();
  }

  private final Setup setup;
  private final ScsiDisks disks;
  private final StoragePrograms programs;

  /** Disks of each lost node whose key was taken away; without it nothing can be read back. */
  private final Map<String, List<String>> refused = new ConcurrentHashMap<>();

  /**
   * Disks that took this host's key over the path in use; another path than the one that once
   * registered is found when the daemon starts.
   */
  private final Set<String> registered = ConcurrentHashMap.newKeySet();

  public ScsiReservations(Setup setup, ScsiDisks disks, StoragePrograms programs) {
    this.setup = setup;
    this.disks = disks;
    this.programs = programs;
  }

  private String key(String node) throws IOException {
    Integer id = setup.nodes().get(node);
    if (id == null) {
      throw new IOException(node + " is not listed in corosync.conf");
    }
    return Reservation.key(KEYS | id);
  }

  private List<String> own() throws IOException {
    return disks.of(setup.storages());
  }

  private Reservation look(String disk) throws IOException {
    return Reservation.parse(in("--read-keys", disk), in("--read-reservation", disk));
  }

  /** A disk that was opened for writing is looked through by udev afterwards. */
  private String in(String what, String disk) throws IOException {
    return programs.run(List.of("sg_persist", "--no-inquiry", "--in", what, "--readonly", disk));
  }

  /**
   * @return false when the reservation does not allow it
   */
  private boolean out(String disk, String... words) throws IOException {
    List<String> argv = new ArrayList<>(List.of("sg_persist", "--no-inquiry", "--out"));
    argv.addAll(List.of(words));
    argv.add(disk);
    try {
      programs.run(argv);
      return true;
    } catch (StoragePrograms.Failed failed) {
      if (failed.exitCode() == CONFLICT) {
        return false;
      }
      throw failed.exitCode() == ILLEGAL
          ? new IOException(
              "the target of "
                  + disk
                  + " does not keep reservations across a power loss (APTPL): use a fence device",
              failed)
          : failed;
    }
  }

  /** Changes nothing where the key came over this path, and is refused where it did not. */
  private boolean isRegistered(String disk, Reservation now, String key) throws IOException {
    if (!now.keys().contains(key)) {
      registered.remove(disk);
      return false;
    }
    if (registered.contains(disk)) {
      return true;
    }
    boolean same =
        out(disk, "--register", "--param-rk=" + key, "--param-sark=" + key, "--param-aptpl");
    return same && registered.add(disk);
  }

  private void register(String disk, String key) throws IOException {
    if (out(disk, "--register-ignore", "--param-sark=" + key, "--param-aptpl")) {
      registered.add(disk);
    }
  }

  @Override
  public boolean prepare() throws IOException {
    List<String> all = own();
    if (all.isEmpty()) {
      return true;
    }
    String key = key(setup.self());
    Set<String> everybody = new HashSet<>();
    for (String node : setup.nodes().keySet()) {
      everybody.add(key(node));
    }
    boolean admitted = true;
    for (String disk : all) {
      Reservation now = look(disk);
      if (now.foreign()) {
        throw new IOException(
            "%s is reserved by another initiator (%s): see 'sg_persist --in --read-reservation %s'"
                .formatted(disk, now.type(), disk));
      }
      boolean known = isRegistered(disk, now, key);
      if (now.guards()) {
        admitted &= known;
      } else if (!known) {
        register(disk, key);
      } else if (now.keys().containsAll(everybody)) {
        // Refused when another node was faster.
        var unused =
            out(disk, "--reserve", "--param-rk=" + key, "--prout-type=" + Reservation.TYPE);
      }
    }
    return admitted;
  }

  @Override
  public void refuse(String node, Set<String> storages) throws IOException {
    List<String> all = disks.of(storages);
    if (all.isEmpty()) {
      throw new IOException(
          "no disk of " + String.join(", ", storages) + " is attached to this node");
    }
    String lost = key(node);
    String key = key(setup.self());
    for (String disk : all) {
      Reservation now = look(disk);
      if (!now.guards()) {
        throw new IOException(disk + " is not reserved: not all nodes have registered yet");
      }
      boolean done =
          !now.keys().contains(lost)
              || out(
                  disk,
                  "--preempt-abort",
                  "--param-rk=" + key,
                  "--param-sark=" + lost,
                  "--prout-type=" + Reservation.TYPE);
      if (!done) {
        throw new IOException("this node itself has no write access to " + disk);
      }
    }
    refused.put(node, all);
  }

  @Override
  public boolean refuses(String node) throws IOException {
    List<String> all = refused.getOrDefault(node, List.of());
    for (String disk : all) {
      if (!look(disk).refuses(key(node))) {
        return false;
      }
    }
    return !all.isEmpty();
  }

  @Override
  public boolean refusesThisHost() throws IOException {
    return !refusing().isEmpty();
  }

  private List<String> refusing() throws IOException {
    List<String> refusing = new ArrayList<>();
    for (String disk : own()) {
      Reservation now = look(disk);
      if (now.guards() && !isRegistered(disk, now, key(setup.self()))) {
        refusing.add(disk);
      }
    }
    return refusing;
  }

  @Override
  public void readmitThisHost() throws IOException {
    for (String disk : refusing()) {
      register(disk, key(setup.self()));
    }
  }
}
