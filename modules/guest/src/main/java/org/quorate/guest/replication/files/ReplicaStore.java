package org.quorate.guest.replication.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.quorate.guest.replication.nodes.ReplicaDisk;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;

/** One kind of places for replicas. Whatever arrives, the last whole moment stays until then. */
public interface ReplicaStore {
  /**
   * What receives a disk's data.
   *
   * @param options how QEMU opens it
   * @param zeroed whether it is a new device that reads as zeros, on which writing zeros takes
   *     space
   */
  record Destination(Path path, Map<String, Object> options, boolean zeroed) {}

  /**
   * Makes room for what is new of a disk, unless it is there from an earlier round.
   *
   * @throws InvalidInput when this node cannot have it
   */
  Destination make(ReplicaDisk disk) throws IOException, InterruptedException;

  /** Whether a full copy has arrived that is to replace the volume of the disk's name. */
  boolean replaces(ReplicaDisk disk) throws IOException;

  /** Makes what arrived the replica. It can be repeated after an interruption. */
  void apply(VmId guest, ReplicaDisk disk) throws IOException, InterruptedException;

  /** Removes what was arriving: the replica shows its last whole moment. */
  void drop(ReplicaDisk disk) throws IOException, InterruptedException;

  /**
   * Checks that what arrived can be applied.
   *
   * @throws IOException if there is no room to write it into the replica
   */
  void requireRoom(ReplicaDisk disk) throws IOException, InterruptedException;

  /** Marks from now on what changes in a disk that was a replica, where its file can do that. */
  void mark(ReplicaDisk disk, String bitmap) throws IOException;
}
