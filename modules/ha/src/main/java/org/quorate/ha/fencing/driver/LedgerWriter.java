package org.quorate.ha.fencing.driver;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.quorate.fencing.ledger.Evidence;
import org.quorate.fencing.ledger.Ledger;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes ledgers asynchronously, because fencing must not wait for a hung file system. A change
 * that cannot be written, for example without quorum, is kept and retried: the other nodes must
 * learn of a proof, or they would power the node off again.
 */
final class LedgerWriter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerWriter.class);

  /** The limit per ledger; it is reached only if writes fail for a very long time. */
  private static final int UNWRITTEN_MAX = 100;

  /** Longer than a fast device takes from "off" to the last read-back. */
  private static final long GATHER_MS = 500;

  private final HaFiles files;
  private final NodeName self;

  /** Changes that are not in their file yet, oldest first; only the writer's thread uses it. */
  private final Map<NodeName, List<UnaryOperator<LedgerFile>>> unwritten = new TreeMap<>();

  /** Whether changes are pending. Set by the writer's thread after each attempt, read by rounds. */
  private volatile boolean behind;

  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().daemon().name("ledger-writer").factory());

  LedgerWriter(HaFiles files, NodeName self) {
    this.files = files;
    this.self = self;
  }

  /**
   * @param locks digests of the locks that the lost node holds
   */
  void open(Ledger ledger, Set<String> locks) {
    later(ledger.node(), file -> file.with(ledger, self, locks));
  }

  /**
   * Like {@link #open}, for evidence that more will follow immediately. It is written together with
   * that evidence, or after a short delay: each write makes all nodes re-examine the loss, which
   * delays the proof.
   */
  void gather(Ledger ledger, Set<String> locks) {
    thread.execute(() -> note(ledger.node(), file -> file.with(ledger, self, locks)));
    CompletableFuture.delayedExecutor(GATHER_MS, TimeUnit.MILLISECONDS, thread)
        .execute(this::writeAll);
  }

  void closed(NodeName node, List<Evidence> last) {
    later(node, file -> file.closed(last));
  }

  /** Retries the pending writes. */
  void catchUp() {
    if (behind) {
      thread.execute(this::writeAll);
    }
  }

  private void writeAll() {
    List.copyOf(unwritten.keySet()).forEach(this::write);
  }

  private void later(NodeName node, UnaryOperator<LedgerFile> change) {
    thread.execute(() -> {
      note(node, change);
      write(node);
    });
  }

  private void note(NodeName node, UnaryOperator<LedgerFile> change) {
    List<UnaryOperator<LedgerFile>> changes =
        unwritten.computeIfAbsent(node, same -> new ArrayList<>());
    if (changes.size() == UNWRITTEN_MAX) {
      changes.removeFirst();
    }
    changes.add(change);
  }

  private void write(NodeName node) {
    try {
      LedgerFile before = readable(node);
      LedgerFile after = before;
      for (UnaryOperator<LedgerFile> change : unwritten.getOrDefault(node, List.of())) {
        after = change.apply(after);
      }
      if (!after.equals(before)) {
        files.write(after);
      }
      unwritten.remove(node);
    } catch (IOException | RuntimeException failed) {
      LOG.warn(
          "cannot write the fencing ledger of {}, will retry: {}",
          node,
          ErrorText.describe(failed));
    }
    behind = !unwritten.isEmpty();
  }

  /** An invalid ledger file is replaced: it is a report, and decisions do not depend on it. */
  private LedgerFile readable(NodeName node) throws IOException {
    try {
      return files.ledger(node);
    } catch (InvalidInput broken) {
      LOG.warn("{}; recreating the node's fencing ledger", ErrorText.describe(broken));
      return LedgerFile.empty(node);
    }
  }

  @Override
  public void close() {
    if (!thread.isShutdown()) {
      thread.execute(this::writeAll);
      thread.shutdown();
    }
  }
}
