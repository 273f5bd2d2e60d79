package org.quorate.ha.daemon;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.Timestamp;
import org.quorate.ha.fencing.driver.Agents;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.OperatorOff;
import org.quorate.ha.watch.Cluster;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;

/**
 * Closes the ledger entry of this node's own loss when it rejoins, before it acquires any lock. A
 * reader can therefore rely on an open entry describing a current absence. If the node was fenced
 * at the storage, its guests were recovered elsewhere, so their local processes are stopped before
 * the storage readmits the node.
 */
final class OwnLedger {
  /** Longer than a storage request can be in flight. */
  private static final long LATE_MS = 45_000;

  private final NodeName self;
  private final HaFiles files;
  private final Cluster cluster;

  /** True from closing the entry until quorum is lost, after which there may be a new loss. */
  private volatile boolean closed;

  /** When to check the entry once more; a storage fencing request for this node may arrive late. */
  private long againMs = Long.MAX_VALUE;

  /**
   * The last closed loss, once the storages have confirmed that its fencing is over. Held guests
   * then do not wait for those storages after a later outage.
   */
  private List<LedgerFile.Entry> settled = List.of();

  private final BooleanSupplier endGuests;
  private final Agents storages;
  private final LongSupplier monotonicMs;
  private final Runnable whenClosed;

  /**
   * @param endGuests returns whether it is proven that no HA guest runs here any more
   * @param whenClosed wakes the rounds that waited for it
   */
  OwnLedger(
      NodeName self,
      HaFiles files,
      Cluster cluster,
      BooleanSupplier endGuests,
      Agents storages,
      LongSupplier monotonicMs,
      Runnable whenClosed) {
    this.whenClosed = whenClosed;
    this.self = self;
    this.files = files;
    this.cluster = cluster;
    this.endGuests = endGuests;
    this.storages = storages;
    this.monotonicMs = monotonicMs;
  }

  boolean closed() {
    return closed;
  }

  /** Call at the start of each round, from one thread. */
  void look() throws IOException {
    Optional<ClusterInfo> info = cluster.info();
    if (info.isEmpty() || !info.get().quorate()) {
      closed = false;
    } else if (!closed) {
      if (info.get().synced()) { // until then the local ledger may predate the loss
        close();
        closed = true;
        whenClosed.run();
      }
    } else if (!storages.refusing().isEmpty()) {
      closed = false; // the next check stops the local guests
    } else if (monotonicMs.getAsLong() >= againMs) {
      LedgerFile file = record();
      Set<String> asked = refusals(file);
      closed = asked.isEmpty() || !storages.refusesThisHost(asked);
      againMs = Long.MAX_VALUE;
      if (closed && !file.history().isEmpty()) {
        settled = file.history().getLast();
      }
    }
  }

  private LedgerFile record() throws IOException {
    try {
      return files.ledger(self);
    } catch (InvalidInput broken) {
      return LedgerFile.empty(self);
    }
  }

  private void close() throws IOException {
    LedgerFile file = record();
    Set<String> asked = refusals(file);
    if (!asked.isEmpty() && storages.refusesThisHost(asked)) {
      if (!endGuests.getAsBoolean()) {
        throw new IOException(
            "guests that were recovered on other nodes are still being stopped here");
      }
      storages.readmitThisHost(asked);
    }
    againMs = monotonicMs.getAsLong() + LATE_MS;
    long now = Instant.now().toEpochMilli();
    Evidence back =
        new Evidence(
            Evidence.Kind.RETURNED,
            new Timestamp(0, now),
            self,
            "this node has rejoined and has quorum");
    LedgerFile after = file.closed(List.of(back));
    if (!after.equals(file)) {
      files.write(after);
    }
    new OperatorOff(files).clear(self);
  }

  /**
   * Storages that were asked to fence this node, in the open loss or in one that other nodes have
   * already closed.
   */
  private Set<String> refusals(LedgerFile file) {
    List<LedgerFile.Entry> entries = new ArrayList<>(file.open());
    if (!file.history().isEmpty() && !file.history().getLast().equals(settled)) {
      entries.addAll(file.history().getLast());
    }
    Set<String> names = new TreeSet<>(storages.refusing());
    entries.stream()
        .filter(entry -> entry.kind().equals(Evidence.Kind.STORAGE_FENCE.label()))
        .forEach(entry -> names.add(entry.detail()));
    return names;
  }
}
