package org.quorate.firewall.node;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.firewall.kernel.ConntrackUsage;
import org.quorate.firewall.kernel.HostTracking;
import org.quorate.firewall.kernel.InterfaceAddresses;
import org.quorate.firewall.kernel.KernelRuleset;
import org.quorate.firewall.kernel.OtherFirewalls;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.firewall.nft.Ruleset;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.RequiredTraffic;
import org.quorate.firewall.rules.TrackingFacts;
import org.quorate.linux.kernel.ChangeWatch;
import org.quorate.linux.process.Deadline;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/** The nftables of this process's network namespace, and the reader of their log. */
public final class NftKernel implements FirewallKernel {
  /** Another program's transaction during a load leaves its result uncertain. */
  private static final int LOADS_MAX = 3;

  /** Listing the interfaces of a host with many guests takes some milliseconds. */
  private static final Duration FACTS_INTERVAL = Duration.ofSeconds(5);

  private static final Set<String> ONLY_FOR_GUESTS =
      Set.of("nftables.no-bridge-tracking", "nftables.bridge-sysctl");

  private final KernelRuleset tables;
  private final FirewallLog log;
  private final OtherFirewalls others = new OtherFirewalls();

  /** Set by each successful load. */
  private volatile NodeRules loaded = NodeRules.NONE;

  /** What {@link #bypassing} was at the last load. */
  private volatile Optional<AddressSet> bypassed = Optional.empty();

  /** Those of the last load, and when they are next compared with the host's. */
  private volatile TrackingFacts facts = TrackingFacts.DEFAULT;

  private volatile Deadline factsExpire = Deadline.after(Duration.ZERO);

  /** Of the last load. */
  private volatile List<Message> warnings = List.of();

  /**
   * @param run normally {@code /run/quorate}
   */
  public NftKernel(Path run, FirewallLog log) {
    tables = new KernelRuleset(run.resolve("firewall/transaction.nft"));
    this.log = log;
  }

  @Override
  public void load(NodeRules rules) throws IOException, InterruptedException {
    List<Message> found = new ArrayList<>();
    boolean logs = false;
    try {
      if (rules.filtersNothing()) {
        tables.remove();
        loaded = NodeRules.NONE;
      } else {
        NodeRules adapted = besideOthers(rules);
        Optional<AddressSet> own = bypassing();
        TrackingFacts now = HostTracking.of(adapted);
        Ruleset ruleset = compile(adapted, own, now);
        found.addAll(loadVerified(ruleset));
        loaded = adapted;
        bypassed = own;
        facts = now;
        logs = ruleset.logs();
      }
    } catch (KernelRuleset.Rejected rejected) {
      throw new Rejected(rejected);
    }
    try {
      log.follow(logs);
    } catch (IOException unlogged) {
      found.add(ErrorText.message(unlogged));
    }
    warnings = List.copyOf(found);
  }

  @Override
  public void check(NodeRules rules) throws IOException, InterruptedException {
    try {
      tables.check(compile(rules, Optional.empty(), HostTracking.of(rules)));
    } catch (KernelRuleset.Rejected rejected) {
      throw new Rejected(rejected);
    }
  }

  @Override
  public boolean isIntact() {
    return tables.isIntact()
        && bypassed.equals(bypassing())
        && areFactsCurrent()
        && !(loaded.required().stream().anyMatch(RequiredTraffic::untracked) && others.mayExist());
  }

  private boolean areFactsCurrent() {
    if (!factsExpire.hasPassed()) {
      return true;
    }
    try {
      if (!facts.equals(HostTracking.of(loaded))) {
        return false;
      }
    } catch (IOException unknown) {
      return false; // the next load reports it
    }
    factsExpire = Deadline.after(FACTS_INTERVAL);
    return true;
  }

  @Override
  public boolean hasTables() throws IOException {
    return tables.tablesExist();
  }

  @Override
  public String script(NodeRules rules) throws IOException, InterruptedException {
    return compile(besideOthers(rules), Optional.empty(), HostTracking.of(rules)).script();
  }

  private NodeRules besideOthers(NodeRules rules) {
    return others.mayExist() ? rules.allTracked() : rules;
  }

  /** The host's addresses, while the cluster's connections must bypass the connection table. */
  private Optional<AddressSet> bypassing() {
    if (!ConntrackUsage.isNearlyFull(bypassed.isPresent()) || others.mayExist()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          AddressSet.of(InterfaceAddresses.all().stream().map(AddressRange::of).toList()));
    } catch (IOException unknown) {
      return bypassed;
    }
  }

  private Ruleset compile(NodeRules rules, Optional<AddressSet> own, TrackingFacts host)
      throws IOException, InterruptedException {
    try {
      return tables.compile(rules, own, host);
    } catch (ExplainedIOException failed) {
      // Such a kernel can still filter the host.
      throw ONLY_FOR_GUESTS.contains(failed.message().code()) ? new Rejected(failed) : failed;
    }
  }

  private List<Message> loadVerified(Ruleset ruleset) throws IOException, InterruptedException {
    for (int attempt = 0; attempt < LOADS_MAX; attempt++) {
      List<Message> refused = tables.load(ruleset);
      if (tables.isIntact()) {
        return refused;
      }
    }
    throw new ExplainedIOException(
        Message.of(
            "firewall.node.contended",
            "another program keeps changing the ruleset: find it with 'nft monitor'"));
  }

  @Override
  public List<Message> warnings() {
    return Stream.concat(warnings.stream(), log.problem().stream()).distinct().toList();
  }

  @Override
  public Optional<Message> conntrackWarning() {
    return loaded.filtersNothing() ? Optional.empty() : ConntrackUsage.warning();
  }

  @Override
  public void follow(ChangeWatch watch) {
    tables.signalChange(watch);
  }

  @Override
  public void close() {
    tables.close();
    log.close();
  }
}
