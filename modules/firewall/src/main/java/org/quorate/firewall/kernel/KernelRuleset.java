package org.quorate.firewall.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.nft.BridgeTracking;
import org.quorate.firewall.nft.ObjectName;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.firewall.nft.RulesetCompiler;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.TrackingFacts;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ExplainedIOException;

/** The firewall's tables and their {@link OwnedCopy}, in this network namespace. Thread-safe. */
public final class KernelRuleset implements AutoCloseable {
  /** The rules of 1,000 guests take about 2 s on a slow machine. */
  private static final Nft NFT = new Nft(Duration.ofSeconds(60));

  /** The events of a longer script slow it, so they are read only on a busy host. */
  private static final int WATCHED_SCRIPT_CHARS = 256 << 10;

  /** nft or the kernel has refused a transaction, which therefore had no effect. */
  public static final class Rejected extends ExplainedIOException {
    private static final long serialVersionUID = 1L;

    private Rejected(String errors) {
      super(
          Message.of("nftables.rejected", "nft rejected the rules: {reason}", Nft.summary(errors)));
    }
  }

  private final Path scriptFile;
  private final TableEvents events = new TableEvents();
  private final FirewallSysctls sysctls = new FirewallSysctls();

  private final OwnedCopy copy;

  /** That of the last {@link #signalChange}. */
  private volatile @Nullable ChangeWatch watch;

  /** What the kernel had at the last event that was read; null if that is unknown. */
  private @Nullable Ruleset loaded;

  /** Set permanently when another transaction has coincided with one whose events were not read. */
  private boolean busy;

  /** Set by the first conclusive probe. */
  private volatile @Nullable BridgeTracking tracking;

  /**
   * @param scriptFile for nft's input. If this process died while it wrote to a pipe, nft could
   *     commit the first part of a script.
   */
  public KernelRuleset(Path scriptFile) {
    this.scriptFile = scriptFile;
    copy =
        new OwnedCopy(
            scriptFile.resolveSibling(""),
            NFT.limit(),
            () -> Optional.ofNullable(watch).ifPresent(ChangeWatch::signal));
  }

  /** Compiles for this kernel. */
  public Ruleset compile(NodeRules rules) throws IOException, InterruptedException {
    return compile(rules, Optional.empty(), HostTracking.of(rules));
  }

  /** See {@link RulesetCompiler#compile(NodeRules, BridgeTracking, Optional, TrackingFacts)}. */
  public Ruleset compile(NodeRules rules, Optional<AddressSet> bypassing, TrackingFacts facts)
      throws IOException, InterruptedException {
    Ruleset compiled =
        RulesetCompiler.compile(
            rules, rules.guests().isEmpty() ? BridgeTracking.NATIVE : tracking(), bypassing, facts);
    FirewallSysctls.requirePreparable(compiled.sysctls());
    return compiled;
  }

  /** The form that this kernel supports. The probe is a transaction that is never committed. */
  public BridgeTracking tracking() throws IOException, InterruptedException {
    BridgeTracking known = tracking;
    if (known == null) {
      known = probe();
      tracking = known;
    }
    return known;
  }

  private static BridgeTracking probe() throws IOException, InterruptedException {
    Program.Result result =
        NFT.run("--check", "table bridge quorate_probe { chain probe { ct state new accept; }; }");
    if (result.exitCode() == 0) {
      return BridgeTracking.NATIVE;
    }
    if (result.errors().contains("Protocol error") && FirewallSysctls.hasBridgeNetfilter()) {
      return BridgeTracking.MARKED;
    }
    throw new ExplainedIOException(
        Message.of(
            "nftables.no-bridge-tracking",
            "cannot track connections on bridges: {reason}. Load the kernel module"
                + " nf_conntrack_bridge or br_netfilter.",
            Nft.summary(result.errors())));
  }

  /**
   * Makes the tables equal to the ruleset in one transaction, unless they are.
   *
   * @return what does not work, such as a setting that the kernel has refused
   * @throws Rejected if the rules are unchanged; after any other failure, that is unknown
   */
  public synchronized List<Message> load(Ruleset next) throws IOException, InterruptedException {
    sysctls.prepare(next.sysctls());
    List<Message> problems = new ArrayList<>();
    if (next.isEmpty()) {
      copy.remove();
      if (tablesExist()) {
        commit(next.script(), next);
      }
      close();
    } else {
      if (!loadChanges(next)) {
        loadAll(next);
      }
      copy.load(next).ifPresent(problems::add);
    }
    problems.addAll(sysctls.apply(next.sysctls()));
    return problems;
  }

  /** Deletes the tables. */
  public void remove() throws IOException, InterruptedException {
    var unused = load(Ruleset.EMPTY);
  }

  /** Throws {@link Rejected} if the kernel would refuse the ruleset. Changes nothing. */
  public synchronized void check(Ruleset rules) throws IOException, InterruptedException {
    run(rules.script(), "-cf");
  }

  /**
   * Whether the tables, and the settings of {@code br_netfilter} that they need, are surely as
   * {@link #load} has left them; false without tables. No event reports a change of the settings.
   */
  public synchronized boolean isIntact() {
    return areTablesIntact() && copy.isIntact();
  }

  private boolean areTablesIntact() {
    if (!events.sawExactly(0)) {
      close();
    }
    return loaded != null && FirewallSysctls.arePrepared(loaded.sysctls());
  }

  /** Whether either table exists, whoever has loaded it. */
  public boolean tablesExist() throws IOException {
    return TableQueries.tablesExist();
  }

  /** Signals the watch when {@link #isIntact} should be asked. Repeat it after each load. */
  public synchronized void signalChange(ChangeWatch watch) {
    this.watch = watch;
    events.signalNext(watch);
  }

  /** Returns false if all rules must be loaded. */
  private boolean loadChanges(Ruleset next) throws IOException, InterruptedException {
    Ruleset before = loaded;
    if (before == null || !areTablesIntact()) {
      return false;
    }
    String changes = next.changesFrom(before);
    try {
      return changes.isEmpty() || commit(changes, next);
    } catch (Rejected possiblyStale) {
      return false;
    }
  }

  private void loadAll(Ruleset next) throws IOException, InterruptedException {
    if (!areTablesIntact()) {
      events.restart();
    }
    List<ObjectName> existing = TableQueries.objects();
    try {
      commit(next.replacing(existing), next);
    } catch (Rejected rejected) {
      if (existing.isEmpty()) {
        throw rejected;
      }
      commit(next.script(), next); // an existing object may have another type or hook
    }
  }

  /** Returns whether surely no other program has changed the tables meanwhile. */
  private boolean commit(String script, Ruleset next) throws IOException, InterruptedException {
    Ruleset before = loaded;
    loaded = null;
    int generation = TableQueries.generation();
    boolean undisturbed = events.sawExactly(0);
    if (script.length() > WATCHED_SCRIPT_CHARS && !busy) {
      events.close();
    }
    try {
      run(script, "-f");
    } catch (Rejected rejected) {
      loaded = undisturbed && sawOnly(0, generation) ? before : null;
      throw rejected;
    }
    loaded = undisturbed && sawOnly(1, generation) ? next : null;
    return loaded != null;
  }

  /** Without the events, the transactions on other tables count too. */
  private boolean sawOnly(int transactions, int generation) throws IOException {
    if (events.sawExactly(transactions)) {
      return true;
    }
    events.restart();
    boolean alone = TableQueries.generation() == generation + transactions;
    busy |= !alone;
    return alone;
  }

  private void run(String script, String options) throws IOException, InterruptedException {
    Files.createDirectories(scriptFile.toAbsolutePath().getParent());
    DurableFile.writeUnsynced(scriptFile, script);
    Program.Result result = NFT.run(options, scriptFile.toString());
    if (result.exitCode() == 1) {
      throw new Rejected(result.errors());
    }
    if (result.exitCode() != 0) {
      throw new ExplainedIOException(
          Message.of(
              "nftables.failed",
              "nft ended with exit code {code}: {reason}",
              result.exitCode(),
              Nft.summary(result.errors())));
    }
  }

  /** Stops watching, and leaves the rules in the kernel. */
  @Override
  public synchronized void close() {
    loaded = null;
    events.close();
  }
}
