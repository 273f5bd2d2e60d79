package org.quorate.ha.fencing.device;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.locks.LockStore;

/** A process's access to the fence devices; each process has one. */
public record FenceControl(
    HaFiles files,
    Membership membership,
    DeviceQueue queue,
    DeviceChecker checker,
    LedgerNotes ledger,
    NodePower power) {

  /** For the fencer: longer than the pause between two read-backs. */
  public static final Duration BETWEEN_READ_BACKS = Duration.ofMillis(200);

  /**
   * @param cluster the membership as it is at each call
   * @param run {@code /run/quorate}
   * @param linger how long a device stays locked after a run; zero in a process that may exit
   * @param log writes a line into the cluster log
   */
  public static FenceControl of(
      HaFiles files,
      LockStore locks,
      Supplier<Optional<ClusterInfo>> cluster,
      DeviceQueue.Runner agents,
      Path run,
      Duration linger,
      Consumer<String> log) {
    Membership membership = new Membership(cluster);
    DeviceQueue queue = new DeviceQueue(agents, locks, membership, run, linger);
    DeviceChecker checker = new DeviceChecker(files, queue, membership, log);
    LedgerNotes ledger = new LedgerNotes(files, locks, membership);
    return new FenceControl(
        files,
        membership,
        queue,
        checker,
        ledger,
        new NodePower(files, queue, checker, ledger, membership));
  }
}
