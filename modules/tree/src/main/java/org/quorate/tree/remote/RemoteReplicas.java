package org.quorate.tree.remote;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/** The replicas that this cluster keeps for other clusters. It can be used on any node. */
public interface RemoteReplicas {
  /**
   * The lock of a guest from before the last sync of its switchover until a newer point arrives. It
   * shows that the disks have exactly what the other cluster received. Syncs may read them.
   */
  String SWITCHOVER_LOCK = "switchover";

  /**
   * @param id unique, regardless of clocks
   * @param taken on this cluster's clock, and never later than the moment that it shows
   * @param last whether the guest was stopped when it was taken
   * @param suspect whether it may lack a write, so that it is used only if it is named
   */
  record Point(String id, Instant taken, boolean last, boolean suspect) {
    public Point(String id, Instant taken, boolean last) {
      this(id, taken, last, false);
    }
  }

  /**
   * @param sourceId the guest's ID in the other cluster
   * @param vmid its ID here
   * @param points the complete ones, the newest first
   * @param behind why its node could not write the newest point into its volumes
   * @param warnings as in {@link ReplicaIndex}
   */
  record Replica(
      GuestIdentity identity,
      RemoteName from,
      GuestType type,
      VmId sourceId,
      VmId vmid,
      String name,
      NodeName node,
      List<Point> points,
      Optional<Message> behind,
      List<Message> warnings) {
    public Replica {
      points = List.copyOf(points);
    }
  }

  /** The ID for an activation that is a request of its own, and also completes that takeover. */
  static String onBehalfOf(String takeover, String request) {
    return takeover + "/" + request;
  }

  /** Whether an activation with that ID was made by the takeover, or on its behalf. */
  static boolean fulfils(String activation, String takeover) {
    return activation.equals(takeover) || activation.startsWith(onBehalfOf(takeover, ""));
  }

  /** From {@code /etc/pve}; it asks no node. */
  List<Replica> all() throws IOException;

  /**
   * If the node with the guest's replica or old configuration is offline, moves them to another one
   * now, where that is possible.
   *
   * @param withDisks only if the other node has all of the old disks
   */
  void leaveOfflineNode(GuestIdentity guest, boolean withDisks) throws IOException;

  /** Whether the guest exists, and has the same disks on whichever node it is. */
  boolean hasOnlySharedDisks(VmId guest) throws IOException;

  /**
   * Refuses if {@link #activate} would, apart from ownership; it changes nothing.
   *
   * @return what the activated guest would meet
   */
  ArrivalCheck.Risks requireUsable(GuestIdentity guest, String point, NameMapping bridges)
      throws IOException, InterruptedException;

  /**
   * Makes a recovery point the stopped guest, under its ID here, with its firewall file. This
   * cluster must own the guest. All recovery points stay.
   *
   * @param bridges applied to the bridges that the replica has here
   * @param takeover identifies the request: a repetition completes it, and keeps what the guest has
   *     written since, even if it names another point
   * @return the guest as it is now defined
   */
  GuestDefinition activate(
      GuestIdentity guest, String point, NameMapping bridges, String takeover, Progress progress)
      throws IOException, InterruptedException;

  /**
   * Creates a stopped guest on the replica's node, with writable copies of a recovery point's
   * disks. It has no {@code onboot}, hook script, host device or bind mount. Syncs continue
   * meanwhile. The caller destroys it like any guest.
   *
   * @param bridges replace those of its network devices, which keep their addresses and VLANs
   * @param marker becomes a tag of the copy, by which the caller finds it after a crash; an
   *     incomplete copy is removed without the caller
   */
  VmId copy(
      GuestIdentity guest, String point, NameMapping bridges, String marker, Progress progress)
      throws IOException, InterruptedException;

  /** The bridges that a recovery point has in this cluster, each once. */
  List<String> bridges(GuestIdentity guest, String point) throws IOException, InterruptedException;
}
