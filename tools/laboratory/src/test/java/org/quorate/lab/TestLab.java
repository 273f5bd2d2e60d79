package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.function.Executable;
import org.quorate.lab.cluster.Holds;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.cluster.PreloadedFaults;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.network.Cuts;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Site;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;
import org.quorate.testing.Checkout;

/** A real lab for one test class, started before its first test and removed after its last. */
@SuppressWarnings("SystemOut") // the lab's progress belongs into the test's output
public final class TestLab
    implements BeforeAllCallback,
        BeforeEachCallback,
        AfterTestExecutionCallback,
        AfterEachCallback,
        AfterAllCallback {
  /** With this, single tests of a long class reuse the disks of its last run. */
  private static final String AGAIN = "lab.again";

  private static final Pattern STEPS = Pattern.compile(System.getProperty("lab.steps", ""));

  private static final Path HOME = Checkout.ROOT;

  final Progress progress = new Progress(System.out);
  final LabPlan plan;
  public final LabPaths paths;
  final NodeShell shell;
  final Cuts cuts;
  final Holds holds;

  final Duration limit;

  /** Set by {@link #freshAfterFailure}, before the lab starts. */
  private boolean freshAfterFailure;

  /** Set by {@link #formedFromScratch}, before the lab starts. */
  private boolean fromScratch;

  /** Set by {@link #withContainers}, before the lab starts. */
  private boolean containers;

  /** Set by {@link #withPreloadedFaults}, before the lab starts. */
  private boolean preloadedFaults;

  /** Set by {@link #withSecondCluster}, before the lab starts. */
  private Optional<LabPlan> second = Optional.empty();

  /** Whether the next scenario gets a fresh cluster; reset when it got one. */
  private boolean discarded;

  /** Whether the current scenario's failure has been reported; reset before each scenario. */
  private boolean reported;

  /**
   * @param name of the lab's directory under {@code target}
   * @param limit of each command and of each wait
   */
  public TestLab(String name, int nodes, Duration limit) {
    this.plan = new LabPlan(nodes);
    this.paths = new LabPaths(HOME, Path.of("target", name).toAbsolutePath());
    this.shell = new NodeShell(paths);
    this.cuts = new Cuts(paths.cutsFile());
    this.holds = new Holds(paths);
    this.limit = limit;
  }

  /**
   * Gives the scenario after a failed one a fresh cluster. For classes whose scenarios establish
   * their own preconditions: what a {@code @BeforeAll} method made is gone then.
   */
  TestLab freshAfterFailure() {
    freshAfterFailure = true;
    return this;
  }

  /** Gives the nodes what LXC needs. */
  public TestLab withContainers() {
    containers = true;
    return this;
  }

  /** Lets the scenarios use {@link PreloadedFaults}. */
  TestLab withPreloadedFaults() {
    preloadedFaults = true;
    return this;
  }

  /** Forms the cluster and uses it as it is: for a lab that runs alone, this saves one boot. */
  TestLab formedFromScratch() {
    fromScratch = true;
    return this;
  }

  /** Adds the second cluster. Both are formed from scratch, and no scenario may discard them. */
  TestLab withSecondCluster(int nodes) {
    second = Optional.of(new LabPlan(nodes, Site.SECOND));
    return formedFromScratch();
  }

  /** The nodes of both clusters. */
  List<LabNode> allNodes() {
    return Stream.concat(Stream.of(plan), second.stream())
        .flatMap(each -> each.nodes().stream())
        .toList();
  }

  @Override
  public void beforeAll(ExtensionContext context) throws IOException {
    assertThat(paths.product().resolve("classpath"))
        .as("the product, built by 'mvn package'")
        .exists();
    if (containers) {
      paths.enableContainers();
    }
    if (preloadedFaults) {
      PreloadedFaults.install(paths);
    }
    BringUp bringUp = new BringUp(paths, progress);
    if (second.isPresent()) {
      bringUp = bringUp.withSecondCluster(second.get().size());
    }
    if (Boolean.getBoolean(AGAIN)) {
      var unused = bringUp.up(Optional.of(plan.size()), false, false);
    } else if (fromScratch) {
      var unused = bringUp.up(Optional.of(plan.size()), true);
    } else {
      new FormedCluster(paths, plan, progress).up();
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) throws IOException {
    reported = false;
    progress.say("-- " + context.getDisplayName());
    if (discarded) {
      new FormedCluster(paths, plan, progress).up();
      discarded = false;
    }
  }

  @Override
  public void afterTestExecution(ExtensionContext context) throws IOException {
    reportFailure(context);
  }

  /** Also sees failures of {@code @BeforeEach} and {@code @AfterEach} methods. */
  @Override
  public void afterEach(ExtensionContext context) throws IOException {
    discarded |= context.getRequiredTestMethod().isAnnotationPresent(DiscardsLab.class);
    discarded |= freshAfterFailure && context.getExecutionException().isPresent();
    reportFailure(context);
  }

  private void reportFailure(ExtensionContext context) throws IOException {
    Throwable failure = context.getExecutionException().orElse(null);
    if (failure != null && !reported) {
      reported = true;
      String test =
          context.getRequiredTestClass().getSimpleName()
              + "."
              + context.getRequiredTestMethod().getName();
      new LastWords(paths, shell).write(test, failure, allNodes());
    }
  }

  @Override
  public void afterAll(ExtensionContext context) throws IOException {
    var unused = new Removal(paths).down();
  }

  LabNode node(String name) {
    return second.flatMap(far -> far.find(name)).orElseGet(() -> plan.node(name));
  }

  /** Runs a command on the node, which must succeed, and returns its output. */
  public String run(LabNode node, String... argv) {
    return shell.command(node, argv).within(limit).check();
  }

  /** Waits until {@code seen}; where it fails, the node's logs are named. */
  public void waitFor(String what, LabNode node, BooleanSupplier seen) {
    progress.step(
        "Waiting for " + what,
        () -> new Waiting(what, paths.logs(node).toString(), limit).until(seen));
  }

  /** The first process of each node; another one after a reset. */
  List<Optional<ProcessId>> hosts() {
    return plan.nodes().stream().map(node -> ProcessId.read(paths.pid1(node))).toList();
  }

  /** Waits until all held guests have resumed or were discarded. */
  void awaitNoHolds() {
    for (LabNode node : plan.nodes()) {
      if (!holds.on(node).isEmpty()) {
        waitFor("the end of the holds on " + node.name(), node, () -> holds.on(node).isEmpty());
      }
    }
  }

  /** Changes when that node's VM is restarted, or its HA guests are held. */
  String unbrokenRun(LabNode node, int vmid) {
    return "PID %s after %d holds"
        .formatted(run(node, "cat", "/run/qemu-server/" + vmid + ".pid").strip(), holdCount(node));
  }

  long holdCount(LabNode node) {
    return logged(node, "holding its HA guests");
  }

  /** How many lines of quorate-ha's log on that node contain the text. */
  long logged(LabNode node, String text) {
    String log = paths.logs(node).resolve("quorate-ha.log").toString();
    return Command.of("grep", "-aF", text, log).run().out().lines().count();
  }

  /**
   * A step of a long scenario, which is reported separately; {@code -Dlab.steps=REGEX} selects
   * steps by name.
   *
   * @param scenario part of the name under which the logs of a failure are kept
   * @param possible false once an earlier failure has made the remaining steps pointless
   */
  DynamicTest step(String scenario, String name, BooleanSupplier possible, Executable action) {
    return DynamicTest.dynamicTest(
        name,
        () -> {
          Assumptions.assumeTrue(possible.getAsBoolean() && STEPS.matcher(name).find());
          progress.say("-- " + name);
          try {
            action.execute();
          } catch (Exception | AssertionError failure) {
            progress.say("FAILED: " + name + ": " + failure);
            new LastWords(paths, shell)
                .write(scenario + "-" + name.replaceAll("\\W+", "-"), failure, allNodes());
            throw new AssertionError(name + ": " + failure.getMessage(), failure);
          }
        });
  }

  /** The guest of this lab. */
  HeartbeatGuest guest() {
    return new HeartbeatGuest(plan, paths);
  }

  /** Creates the guest on that node, puts it under HA, and waits until it is alive. */
  void startHighlyAvailable(HeartbeatGuest guest, LabNode node) throws IOException {
    guest.create(node);
    guest.makeHighlyAvailable(node);
    var unused = guest.firstBeat(node);
  }

  /** What the guest has recorded on its disk; while it writes there is nothing to read. */
  DiskRecord record(HeartbeatGuest guest) {
    return new Waiting("a record of the guest", "its disk", limit)
        .forValue(() -> {
          try {
            return DiskRecord.read(guest.disk());
          } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
          }
        });
  }

  /** Waits until the guest writes: it is up, and reacts to its power button. */
  void awaitBeats(HeartbeatGuest guest, LabNode node) {
    DiskRecord before = record(guest);
    waitFor("the guest's heartbeat", node, () -> !record(guest).equals(before));
  }
}
