package org.quorate.guest.migration.nodes;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.StreamOptions;
import org.quorate.guest.qemu.RunningHardware;
import org.quorate.guest.start.StartObstacle;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/**
 * The source's way to the target. Every method throws {@link Refused} when the target said no
 * (surely not done) and {@link IOException} when it is not known what came of the call.
 */
public interface TargetNode {
  /** The call did not get there, or the target is not ready yet: nothing was begun, ask again. */
  final class Unreachable extends IOException {
    private static final long serialVersionUID = 1L;

    public Unreachable(String message) {
      super(message);
    }
  }

  /** What the target says of a guest that it was told to let run. */
  enum Resumption {
    /** It runs there. */
    RUNNING,
    /** It could not run, its QEMU is gone, and the configuration file is the source's again. */
    RETURNED,
    /** The target has nothing of it any more. */
    NOTHING
  }

  /**
   * The flags of its CPU, as {@code /proc/cpuinfo} shows them.
   *
   * @return empty when it does not tell
   */
  default Set<String> cpuFlags() throws IOException {
    return Set.of();
  }

  /**
   * Makes empty disks for those that are copied. Call before {@link #prepare}.
   *
   * @param rooms what they need, by their option
   */
  default void allocateDisks(Migration migration, SortedMap<String, DiskRequest> rooms)
      throws IOException {
    throw new IOException("that node takes no disks of others");
  }

  /**
   * Lets the source write to them. Call after {@link #prepare}, for a guest that runs.
   *
   * @return the port, at the stream's address or the node's
   */
  default int openDisks(Migration migration) throws IOException {
    throw new IOException("that node takes no disks of others");
  }

  /**
   * The keys of the disks from {@link #allocateDisks} that are known to read as zeros, so that a
   * copy may skip zeros.
   */
  default Set<String> zeroedDisks(Migration migration) throws IOException {
    return Set.of();
  }

  /**
   * What the node lacks to run a guest of the cluster, a sentence each.
   *
   * @param running whether it needs its memory there at once
   * @return empty also when it cannot tell
   */
  default List<String> obstacles(VmId vmid, boolean running) throws IOException {
    return List.of();
  }

  /** What keeps a guest of the cluster from starting there now. */
  default List<StartObstacle> startObstacles(VmId vmid) throws IOException {
    throw new IOException("that node does not tell which disks it has");
  }

  /** What the node has under the name of one of the guest's volumes; empty if nothing. */
  default Optional<FoundVolume> findVolume(VmId vmid, VolumeId volume) throws IOException {
    throw new IOException("that node does not tell which disks it has");
  }

  /**
   * Starts a QEMU that waits for the stream.
   *
   * @param hardware what both sides' QEMU must have in common
   * @param options of the stream
   * @throws Unreachable surely nothing was started
   */
  StreamAddress prepare(Migration migration, RunningHardware hardware, StreamOptions options)
      throws IOException;

  /** Tells that the source goes on. */
  void tell(Migration migration) throws IOException;

  /** Lets the guest run, whose configuration file was given to the target before. */
  Resumption resume(Migration migration) throws IOException;

  /**
   * Ends the waiting QEMU.
   *
   * @return true when it is proven gone; false when the guest is the target's by its file
   */
  boolean drop(Migration migration) throws IOException;
}
