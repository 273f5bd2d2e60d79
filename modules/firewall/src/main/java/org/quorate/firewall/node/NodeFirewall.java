package org.quorate.firewall.node;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleResolver;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.firewall.node.FirewallStatus.State;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.simulate.GuestAddressing;
import org.quorate.linux.process.Deadline;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.tree.Quorum;
import org.quorate.tree.StoredGuest;
import org.quorate.tree.Tree;

/**
 * Keeps this node's kernel equal to the firewall files. It is thread-safe, and every method ends
 * within a time limit.
 */
public final class NodeFirewall implements AutoCloseable {
  /** Between a start's attempts while the membership forms. */
  private static final Duration RETRY = Duration.ofMillis(200);

  /** A token opens the API to a joining node. */
  private static final String JOIN_TOKENS = "priv/quorate-join-tokens";

  private final FirewallSettings settings;
  private final FirewallCluster cluster;
  private final FirewallKernel kernel;

  private final FirewallLog log;
  private final FirewallFiles files;
  private final Planner planner;
  private final UpgradeGate gate;
  private final AdmittedPorts admitted;
  private final Enforcer enforcer;
  private final Reconciler reconciler;
  private final Saver saver;
  private final FirewallJobs jobs;

  /** Create it before the store of metrics: see {@link UpgradeGate}. It loads nothing yet. */
  public NodeFirewall(
      FirewallSettings settings,
      Tree tree,
      FirewallCluster cluster,
      FirewallKernel kernel,
      FirewallLog log,
      LongSupplier nanos)
      throws IOException {
    this.log = log;
    this.settings = settings;
    this.cluster = cluster;
    this.kernel = kernel;
    planner = new Planner(tree, cluster);
    gate = new UpgradeGate(settings, tree, cluster, nanos);
    files = new FirewallFiles(tree, gate, nanos);
    admitted = new AdmittedPorts(settings.untilReboot("ports"));
    SavedPlans plans = new SavedPlans(settings, kernel);
    enforcer = new Enforcer(settings, kernel, plans, nanos);
    reconciler = new Reconciler(settings, planner, files, gate, admitted, enforcer, nanos);
    saver =
        new Saver(
            enforcer, plans, files.copies(), new CopySweep(settings.node(), tree, files), nanos);
    jobs = new FirewallJobs(reconciler, enforcer, kernel, saver, this::publish);
  }

  public void schedule(Scheduler scheduler) {
    jobs.schedule(scheduler);
  }

  /**
   * The listener gets the rules at start-up and after each load. Add it before {@link #schedule}.
   */
  public void onLoaded(Consumer<NodeRules> listener) {
    jobs.listen(listener);
  }

  /**
   * Reports a change in {@code /etc/pve}. It never blocks.
   *
   * @param path empty if anything may have changed
   */
  public void changed(String path) {
    boolean nodeDirectory = path.startsWith("nodes/") && path.indexOf('/', "nodes/".length()) < 0;
    if (path.isEmpty() || path.startsWith("firewall") || path.endsWith(".fw") || nodeDirectory) {
      files.changed(path);
      jobs.wake();
    } else if (path.equals(UpgradeGate.AUTHORITY)
        || (!jobs.isDisabled()
            && (path.endsWith(".conf")
                || path.endsWith("/config")
                || path.endsWith(".cfg")
                || path.equals(JOIN_TOKENS)))) {
      jobs.wake();
    }
  }

  /** Reports a change of the quorum or the members. It never blocks. */
  public void membershipChanged() {
    jobs.wake();
  }

  /**
   * Returns when the kernel filters these ports as the files now demand. They then override the
   * guest's configuration until their release, also across a restart of the daemon.
   *
   * @throws Refused if the rules are not known to be loaded; the ports are then as before
   */
  public void admit(VmId vmid, List<GuestInterface> ports)
      throws IOException, InterruptedException {
    if (ports.isEmpty()) {
      return;
    }
    List<GuestInterface> replaced = admitted.add(vmid, ports);
    try {
      if (guards(vmid) || filters(vmid)) {
        awaitRules(vmid, ports);
      }
    } catch (IOException | InterruptedException | RuntimeException failed) {
      if (admitted.remove(vmid, ports::contains, replaced)) {
        jobs.wake();
      }
      throw failed;
    }
  }

  /** As {@link #admit} for a running guest, whose loaded rules suffice even without quorum. */
  public void readmit(VmId vmid, List<GuestInterface> ports)
      throws IOException, InterruptedException {
    Enforcer.Loaded loaded = enforcer.loaded();
    if (!loaded.isInEffect()
        || loaded.plan().guest(vmid).filter(guest -> guest.ports().containsAll(ports)).isEmpty()) {
      admit(vmid, ports);
    }
  }

  private void awaitRules(VmId vmid, List<GuestInterface> ports) throws InterruptedException {
    Deadline deadline = Deadline.after(settings.waitLimit());
    while (true) {
      Round round = jobs.await(deadline.remaining()).orElseThrow(() -> new Refused(timedOut()));
      Optional<Message> refusal = round.refusal(vmid, ports);
      if (refusal.isEmpty()) {
        return;
      }
      boolean temporary =
          round.intent().state() == State.UNKNOWN
              ? cluster.quorum().state() != Quorum.State.MISSING
              : !round.loaded().complete();
      if (!temporary || deadline.remainingNanos() < 2 * RETRY.toNanos()) {
        throw new Refused(refusal.get());
      }
      Thread.sleep(RETRY);
    }
  }

  /** Ends the admission of the ports with matching names. It neither waits nor fails. */
  public void release(VmId vmid, Predicate<String> ports) {
    if (admitted.remove(vmid, port -> ports.test(port.port()), List.of()) && !jobs.isDisabled()) {
      jobs.wake();
    }
  }

  /** Why {@link #admit} would fail for a guest of any node. It does not ask the kernel. */
  public Optional<Message> obstacle(VmId vmid) throws IOException {
    Optional<Choice> choice = enabledChoice(vmid);
    if (choice.isEmpty() || !gate.isOpen()) {
      return Optional.empty();
    }
    Optional<RuleSource> source = choice.get().source();
    Enforcer.Loaded loaded = enforcer.loaded();
    if (source.isEmpty()) {
      return Round.neverValid(choice.get());
    }
    if (loaded.stopped()) {
      return Optional.of(Round.stopped());
    }
    if (loaded.verified() && loaded.plan().guest(vmid).map(NodePlan.Guest::source).equals(source)) {
      return Optional.empty();
    }
    return enforcer.rejections().of(vmid, source.get()).or(loaded::failure).map(Round::notLoaded);
  }

  /** A warning for the start of a guest that has a device with {@code firewall=1}. */
  public Optional<Message> notice(VmId vmid) throws IOException {
    FirewallFiles.Reading reading = files.current(Map.of());
    Optional<Message> error = reading.cluster().source().flatMap(_ -> reading.cluster().error());
    if (reading.cluster().enabled()) {
      Choice choice = choice(reading, vmid);
      if (!gate.isOpen()) {
        String label = planner.find(vmid).map(StoredGuest::type).orElse(GuestType.VM).label(vmid);
        return Optional.of(
                Message.of(
                    "firewall.node.waiting",
                    "the firewall of {guest} is not enforced: its rules predate the upgrade. Review"
                        + " them, then run 'pve-firewall enforce'",
                    label))
            .filter(_ -> choice.enabled());
      }
      if (choice.source().isPresent() && choice.error().isPresent()) {
        error = choice.error();
      }
    }
    if (!reading.cluster().enabled() && choice(reading, vmid).enabled()) {
      return Optional.of(
          Message.of(
              "firewall.node.off",
              "the guest is not filtered: its firewall is enabled, but that of the cluster is not"));
    }
    Optional<StoredGuest> guest = planner.find(vmid);
    if (error.isEmpty() && guest.isPresent()) {
      List<Message> conflicts =
          new GuestAddressing(planner.tree())
              .conflicts(
                  guest.get().type(),
                  vmid,
                  guest.get().config().settings(),
                  admitted.of(vmid).stream().map(GuestInterface::index).toList());
      return Optional.of(Message.joined("; ", conflicts)).filter(_ -> !conflicts.isEmpty());
    }
    return error.map(why ->
        Message.of(
            "firewall.node.last-valid", "the last valid firewall settings apply: {problem}", why));
  }

  /** Whether the cluster enforces its firewall, and that of this guest of any node is on. */
  public boolean guards(VmId vmid) throws IOException {
    return enabledChoice(vmid).isPresent() && gate.isOpen();
  }

  /** Whether the cluster's firewall is enabled, and does not wait for {@link #enforce}. */
  public boolean isEnforced() throws IOException {
    return files.current(Map.of()).cluster().enabled() && gate.isOpen();
  }

  /** Whether the guest has rules in this node's kernel. */
  public boolean filters(VmId vmid) {
    Enforcer.Loaded loaded = enforcer.loaded();
    return loaded.isInEffect() && loaded.plan().guest(vmid).isPresent();
  }

  private Optional<Choice> enabledChoice(VmId vmid) throws IOException {
    FirewallFiles.Reading reading = files.current(Map.of());
    return reading.cluster().enabled()
        ? Optional.of(choice(reading, vmid)).filter(Choice::enabled)
        : Optional.empty();
  }

  private Choice choice(FirewallFiles.Reading reading, VmId vmid) throws IOException {
    return reading.guest(vmid, Planner.identity(planner.find(vmid)).or(admitted.of(vmid)));
  }

  /** Compares the kernel with the files first. */
  public FirewallStatus status() {
    return command(() -> jobs.await(settings.waitLimit()))
        .map(this::statusAfter)
        .orElseGet(() ->
            new FirewallStatus(
                State.UNKNOWN,
                false,
                0,
                List.of(FirewallProblem.ofNode(FirewallProblem.Kind.NOT_LOADED, timedOut()))));
  }

  private FirewallStatus statusAfter(Round round) {
    return round.status(
        new UnfilteredPorts(settings.interfaces(), cluster).of(round.intent()),
        saver.failure(),
        kernel.warnings(),
        kernel.conntrackWarning());
  }

  /** Ends a {@link #stop}. Without quorum, it loads the last known rules. */
  public void start() {
    var unused = command(enforcer::start);
    files.changed("");
    for (FirewallProblem problem : status().problems()) {
      if (problem.kind() == FirewallProblem.Kind.NOT_LOADED) {
        throw new Refused(Round.notLoaded(problem.located()));
      }
    }
  }

  /** Reads all files again and replaces the rules, without an unfiltered moment. */
  public void restart() {
    start();
  }

  /**
   * Removes this node's rules until {@link #start} or a reboot. It does not use {@code /etc/pve}.
   */
  public void stop() {
    Optional<Message> failure = command(enforcer::stop).failure();
    jobs.wake();
    if (failure.isPresent()) {
      throw new Refused(
          Message.of(
              "firewall.node.not-removed",
              "the firewall rules cannot be removed: {reason}",
              failure.get()));
    }
  }

  public boolean isStopped() {
    return enforcer.loaded().stopped();
  }

  public boolean awaitsEnforcement() throws IOException {
    return files.cached().cluster().enabled() && !gate.isOpen();
  }

  /** Ends the wait of an upgraded cluster, on all nodes; false if it was not waiting. */
  public boolean enforce() throws IOException {
    if (!awaitsEnforcement()) {
      return false;
    }
    gate.mark(true);
    jobs.wake();
    return true;
  }

  /** The ruleset that the files give for this node, also while it is not enforced. */
  public String compile() throws IOException {
    NodeRules rules = rulesOf(settings.node(), Map.of());
    return command(() -> kernel.script(rules));
  }

  public LocalNetwork localnet() throws IOException {
    NodeName node = settings.node();
    AddressSet detected = cluster.network(node).orElse(AddressSet.EMPTY);
    String text = files.cached().cluster().source().map(RuleSource::text).orElse("");
    RuleResolver resolver =
        new RuleResolver(FirewallFile.parse(FirewallPath.CLUSTER, text), detected);
    return new LocalNetwork(
        node, detected, resolver.localNetwork(), resolver.management(), cluster.required(node));
  }

  /**
   * What a node would load, if it were neither stopped nor waiting for {@link #enforce}.
   *
   * @param replaced texts to use instead of files, by their paths below {@code /etc/pve}
   */
  public NodeRules rulesOf(NodeName node, Map<String, String> replaced) throws IOException {
    return rules(node, replaced, _ -> true);
  }

  /** The rules of a guest's node, without its other guests. */
  public NodeRules rulesOf(VmId guest, Map<String, String> replaced) throws IOException {
    StoredGuest stored =
        planner
            .find(guest)
            .orElseThrow(() ->
                Refused.missing(
                    Message.of("firewall.node.no-guest", "guest {vmid} does not exist", guest)));
    return rules(stored.node(), replaced, guest::equals);
  }

  /** The rules of a node, without its guests. */
  public NodeRules hostRulesOf(NodeName node, Map<String, String> replaced) throws IOException {
    return rules(node, replaced, _ -> false);
  }

  private NodeRules rules(NodeName node, Map<String, String> replaced, Predicate<VmId> guests)
      throws IOException {
    FirewallFiles.Reading reading = files.current(replaced);
    if (!reading.cluster().enabled()) {
      return NodeRules.NONE;
    }
    Planner.Presence presence =
        node.equals(settings.node()) ? reconciler.presence() : Planner.Presence.NONE;
    return new PlanResolver(node).resolve(planner.plan(node, reading, presence, guests).plan());
  }

  public FirewallLog log() {
    return log;
  }

  Saver saver() {
    return saver;
  }

  private void publish(Round round) throws IOException {
    cluster.publish(
        FirewallReport.of(
            statusAfter(round),
            gate.isUpgraded(),
            round.intent().plan().network(),
            cluster.blocked(
                round.loaded().isInEffect() ? round.loaded().rules() : NodeRules.NONE)));
  }

  private Message timedOut() {
    return Message.of(
        "firewall.node.timeout",
        "the firewall rules were not verified within {seconds} s: see 'journalctl -u quorate-api'",
        settings.waitLimit().toSeconds());
  }

  @FunctionalInterface
  private interface Command<T> {
    T run() throws IOException, InterruptedException;
  }

  private static <T> T command(Command<T> command) {
    try {
      return command.run();
    } catch (IOException failed) {
      throw new Refused(ErrorText.message(failed), failed);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new Refused(ErrorText.message(stopped), stopped);
    }
  }

  /** Leaves the rules in the kernel. */
  @Override
  public void close() {
    saver.finish();
    kernel.close();
  }
}
