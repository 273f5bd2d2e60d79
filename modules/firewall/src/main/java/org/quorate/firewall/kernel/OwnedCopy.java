package org.quorate.firewall.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.nft.NftTable;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.firewall.nft.RulesetCopy;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.NftOwner;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second pair of tables, which filters while {@code nft flush ruleset} has removed the first. Its
 * owner outlives the daemon, and the next daemon replaces it. Not thread-safe.
 */
final class OwnedCopy {
  private static final Logger LOG = LoggerFactory.getLogger(OwnedCopy.class);
  private static final Duration POLL = Duration.ofMillis(10);

  /** Then a new process takes over, which bounds the memory of nft. */
  private static final int VERSIONS_MAX = 500;

  /** Before a failed copy is tried again. */
  private static final Duration RETRY = Duration.ofMinutes(1);

  private final Path script;

  /** Written by {@code load-firewall release}: the next daemon would not remove a copy. */
  private final Path released;

  private final Duration limit;
  private final Runnable lost;

  /** Null without a copy of this daemon. */
  private @Nullable NftOwner owner;

  /** What {@link #owner} has, and its original. */
  private RulesetCopy loaded = RulesetCopy.NONE;

  private Ruleset original = Ruleset.EMPTY;

  /** Set by each failure. */
  private Deadline retry = Deadline.after(Duration.ZERO);

  /**
   * @param lost runs when an owner has ended
   */
  OwnedCopy(Path directory, Duration limit, Runnable lost) {
    script = directory.resolve("copy.nft");
    released = directory.resolve("released");
    this.limit = limit;
    this.lost = lost;
  }

  /**
   * Leaves this copy or none.
   *
   * @return why there is none
   * @throws IOException if an outdated copy remains
   */
  Optional<Message> load(Ruleset rules) throws IOException, InterruptedException {
    try {
      if (!Files.exists(released) && !change(rules)) {
        create(rules);
      }
    } catch (IOException failed) {
      retry = Deadline.after(RETRY);
      remove();
      return Optional.of(
          Message.of(
              "nftables.no-copy",
              "cannot protect the rules against 'nft flush ruleset': {reason}",
              ErrorText.reason(failed)));
    }
    if (Files.exists(released)) {
      owner = null;
    }
    removeOthers();
    return Optional.empty();
  }

  /** Returns false if a new owner is needed. */
  private boolean change(Ruleset rules) throws InterruptedException {
    if (owner == null || !owner.isAlive() || loaded.serial() >= VERSIONS_MAX) {
      return false;
    }
    try {
      if (!rules.equals(original)) {
        apply(owner, loaded, rules);
      }
      return true;
    } catch (IOException failed) {
      LOG.info("reloading the copy of the firewall's tables: {}", ErrorText.describe(failed));
      return false;
    }
  }

  private void create(Ruleset rules) throws IOException, InterruptedException {
    NftOwner next = NftOwner.outlivingDaemon(script);
    apply(next, RulesetCopy.NONE, rules);
    owner = next;
    next.onExit(lost);
  }

  private void apply(NftOwner process, RulesetCopy before, Ruleset rules)
      throws IOException, InterruptedException {
    RulesetCopy next = before.next(rules);
    String table = process.tableName(NftTable.NAME);
    process.apply(
        next.changesFrom(before, table), () -> TableQueries.hasChain(table, next.marker()), limit);
    loaded = next;
    original = rules;
  }

  /** Whether {@link #load} would find nothing to repair. */
  boolean isIntact() {
    return owner == null ? Files.exists(released) || !retry.hasPassed() : owner.isAlive();
  }

  /** Also removes the copies of earlier daemons. */
  void remove() throws IOException, InterruptedException {
    owner = null;
    removeOthers();
  }

  private void removeOthers() throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(limit);
    Set<String> killed = new HashSet<>();
    for (Set<String> others = others(); !others.isEmpty(); others = others()) {
      if (deadline.hasPassed()) {
        throw new ExplainedIOException(
            Message.of(
                "nftables.copy-remains",
                "cannot remove the outdated table {table}: end the nft process whose PID is in its name",
                others.iterator().next()));
      }
      others.stream()
          .filter(killed::add)
          .map(table -> Long.parseLong(table.substring(NftTable.NAME.length() + 1)))
          .forEach(pid -> ProcessHandle.of(pid).ifPresent(ProcessHandle::destroyForcibly));
      deadline.backOff(POLL);
    }
  }

  private Set<String> others() throws IOException {
    Set<String> tables = new HashSet<>(TableQueries.ownedCopies());
    if (owner != null) {
      tables.remove(owner.tableName(NftTable.NAME));
    }
    return tables;
  }
}
