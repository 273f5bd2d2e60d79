package org.quorate.fencing.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Persistent reservations of shared SCSI disks, on iSCSI or Fibre Channel. Each node registers its
 * own key with each disk. A lost node's key is removed, and the target then rejects that node's
 * writes.
 *
 * <p>A host registers automatically only while no host is fenced. That holds until the keys of all
 * nodes are registered, since only then is the disk reserved. From then on a host without its key
 * is either fenced or new, and no process from before may still run on it when it registers. In
 * contrast, fence_scsi(8) registers any host, even one that is suspended while it is fenced and
 * then resumes.
 */
public final class ScsiReservations implements StorageFence {
  /** The key prefix "quor", which the node ID from corosync.conf follows. */
  private static final long KEYS = 0x71756f72L << 32;

  /** Exit code of sg_persist: another host holds the reservation, or this host has no key. */
  private static final int CONFLICT = 24;

  /** Exit code of sg_persist: the target does not support the command. */
  private static final int ILLEGAL = 5;

  /** The settings from the cluster's files. */
  public interface Setup {
    /** Storages whose disks are reserved; see {@link ScsiDisks}. */
    Set<String> storages() throws IOException;

    /** All nodes, with their IDs in corosync.conf. */
    Map<String, Integer> nodes() throws IOException;

    /** This node. */
    String self();
  }

  private final Setup setup;
  private final ScsiDisks disks;
  private final StoragePrograms programs;

  /** For each lost node, the disks from which its key was removed; required for the read-back. */
  private final Map<String, List<String>> refused = new ConcurrentHashMap<>();

  /**
   * Disks on which this host's key is registered over the path in use; a change of path since the
   * registration is detected when the daemon starts.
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

  /** Opens the disk read-only, because udev rescans a disk that was opened for writing. */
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
              "the SCSI target of "
                  + disk
                  + " does not keep reservations across a power loss (APTPL): use a fence device",
              failed)
          : failed;
    }
  }

  /**
   * The command has no effect if the key was registered over this path, and is refused otherwise.
   */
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
