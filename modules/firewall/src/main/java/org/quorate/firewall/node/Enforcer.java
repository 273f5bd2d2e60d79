package org.quorate.firewall.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.model.Message;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the kernel equal to a plan. It never reads {@code /etc/pve}, so it also works while that
 * hangs. Thread-safe.
 */
final class Enforcer {
  private static final Logger LOG = LoggerFactory.getLogger(Enforcer.class);

  /**
   * What the kernel has.
   *
   * @param plan the last one that was loaded; while stopped, the one that a start loads
   * @param rules the last ones that this daemon has loaded
   * @param verified whether the kernel has these rules
   * @param complete false if the search for rejected guests has postponed some
   * @param failure why the last load or removal failed
   */
  record Loaded(
      NodePlan plan,
      NodeRules rules,
      boolean verified,
      boolean complete,
      boolean stopped,
      Optional<Message> failure) {
    boolean isInEffect() {
      return verified && !stopped;
    }
  }

  private final FirewallKernel kernel;
  private final SavedPlans saved;
  private final PlanResolver resolver;
  private final Rejections rejections;
  private final Path stopMarker;

  /** Set before the first load. Until then the kernel has no tables, and nft is never run. */
  private volatile boolean used;

  private final AtomicLong loads = new AtomicLong();

  /** Replaced by each attempt. */
  private volatile Loaded loaded;

  /** The last plan that was asked for; empty while an earlier daemon's rules are unknown. */
  private Optional<NodePlan> wanted;

  /** What was last saved for the next daemon; null before that. */
  private @Nullable NodePlan recorded;

  /** As {@link #stopMarker}. */
  private boolean stopped;

  Enforcer(FirewallSettings settings, FirewallKernel kernel, SavedPlans saved, LongSupplier nanos) {
    this.kernel = kernel;
    this.saved = saved;
    resolver = new PlanResolver(settings.node());
    rejections = new Rejections(settings.node(), nanos);
    stopMarker = settings.untilReboot("stopped");
    stopped = Files.exists(stopMarker);
    used = saved.exist();
    NodePlan plan = saved.restore();
    wanted = Optional.of(plan).filter(restored -> !restored.filtersNothing());
    loaded = new Loaded(plan, NodeRules.NONE, !used, true, stopped, Optional.empty());
  }

  Loaded loaded() {
    return loaded;
  }

  /** How often rules were loaded. A repair counts too. */
  long loads() {
    return loads.get();
  }

  boolean wasUsed() {
    return used;
  }

  Rejections rejections() {
    return rejections;
  }

  synchronized Loaded apply(NodePlan plan) throws InterruptedException {
    wanted = Optional.of(plan.filtersNothing() ? NodePlan.NONE : plan);
    rejections.expire();
    return enforce(false);
  }

  /** Loads the rules again if someone has changed or removed them; returns whether it tried. */
  synchronized boolean repair() throws InterruptedException {
    if (wanted.isEmpty() || isIntact()) {
      return false;
    }
    if (loaded.verified()) {
      LOG.warn(
          "the ruleset or the conntrack usage has changed: loading the firewall's tables again");
    }
    var unused = enforce(false);
    return true;
  }

  synchronized Loaded stop() throws IOException, InterruptedException {
    DurableFile.writeUnsynced(stopMarker, "");
    stopped = true;
    return enforce(true);
  }

  /** Also reloads rules that are in effect, and retries those that were rejected. */
  synchronized Loaded start() throws IOException, InterruptedException {
    Files.deleteIfExists(stopMarker);
    stopped = false;
    rejections.clear();
    return enforce(true);
  }

  private Loaded enforce(boolean forced) throws InterruptedException {
    Loaded before = loaded;
    if (wanted.isEmpty() && !stopped) {
      loaded =
          new Loaded(
              before.plan(), before.rules(), before.verified(), true, false, Optional.empty());
      return loaded;
    }
    NodePlan asked = wanted.orElse(NodePlan.NONE);
    NodePlan plan = rejections.without(asked, before.plan());
    try {
      try {
        load(plan, true, forced);
      } catch (FirewallKernel.Rejected rejected) {
        loadAcceptable(asked, before.plan(), forced);
      }
    } catch (IOException | RuntimeException failed) {
      Optional<Message> why = Optional.of(ErrorText.message(failed));
      if (!why.equals(before.failure())) {
        LOG.error("cannot load the firewall's rules: {}", ErrorText.describe(failed));
      }
      // After a timeout, the transaction may have been committed.
      boolean unchanged =
          failed instanceof FirewallKernel.Rejected && !before.stopped() && isIntact();
      loaded = new Loaded(loaded.plan(), loaded.rules(), unchanged, true, stopped, why);
    }
    return loaded;
  }

  private void loadAcceptable(NodePlan asked, NodePlan before, boolean forced)
      throws IOException, InterruptedException {
    NodePlan rest = rejections.search(rejections.without(asked, before), before, this::objection);
    try {
      load(rest, rest.equals(rejections.without(asked, before)), forced);
    } catch (FirewallKernel.Rejected rejected) {
      if (before.filtersNothing() || kernel.hasTables()) {
        throw rejected;
      }
      loadAcceptable(
          asked, NodePlan.NONE, forced); // the earlier rules are gone, and no longer load
    }
  }

  private void load(NodePlan plan, boolean complete, boolean forced)
      throws IOException, InterruptedException {
    boolean intact = !forced && isIntact();
    NodeRules rules = loaded.rules();
    if (!intact || !plan.equals(loaded.plan()) || stopped != loaded.stopped()) {
      rules = stopped ? NodeRules.NONE : resolver.resolve(plan);
      if (!used && !plan.filtersNothing()) {
        saved.saveForRestart(NodePlan.NONE); // the next daemon must know that tables may exist
        used = true;
      }
      if (used && !(intact && rules.equals(loaded.rules()))) {
        kernel.load(rules);
        loads.incrementAndGet();
      }
      resolver.retain(plan);
    }
    loaded = new Loaded(plan, rules, true, complete, stopped, Optional.empty());
    if (used && !plan.equals(recorded)) {
      saved.saveForRestart(plan);
      recorded = plan;
    }
  }

  private boolean isIntact() {
    return loaded.verified() && (loaded.rules().filtersNothing() || kernel.isIntact());
  }

  private Optional<Message> objection(NodePlan plan) throws IOException, InterruptedException {
    try {
      kernel.check(resolver.resolve(plan));
      return Optional.empty();
    } catch (FirewallKernel.Rejected rejected) {
      return Optional.of(ErrorText.message(rejected));
    }
  }
}
