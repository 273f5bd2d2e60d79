package org.quorate.ha.manage.commands;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.ha.status.ServiceState.ERROR;
import static org.quorate.ha.status.ServiceState.FENCE;
import static org.quorate.ha.status.ServiceState.FREEZE;
import static org.quorate.ha.status.ServiceState.MIGRATE;
import static org.quorate.ha.status.ServiceState.RECOVERY;
import static org.quorate.ha.status.ServiceState.REQUEST_START;
import static org.quorate.ha.status.ServiceState.REQUEST_STOP;
import static org.quorate.ha.status.ServiceState.STARTED;
import static org.quorate.ha.status.ServiceState.STOPPED;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.manage.report.ServiceObservation;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.RequestedState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.ServiceId;

/** A task follows its request through what the HA manager does, on a simulated clock. */
class RequestFollowerTest implements Progress {
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final HaGoal START = new HaGoal.Started();
  private static final HaGoal STOP = new HaGoal.Stopped();
  private static final HaGoal MOVE = new HaGoal.Migrated(NODE2);
  private static final long BEGIN = 1_800_000_000;

  /** The service from each second on. */
  private final TreeMap<Long, Service> timeline = new TreeMap<>();

  private final List<String> lines = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private Duration elapsed = Duration.ZERO;

  /** Builds an observation: requested to run, on an online node, with active managers. */
  private static final class Service {
    ServiceRecord record;
    RequestedState requested = RequestedState.STARTED;
    boolean queued;
    boolean runs;
    boolean master = true;
    boolean online = true;
    boolean lrm = true;
    boolean readable = true;
    @Nullable Disarm disarm;
    String lock = "";
    Optional<String> order = Optional.empty();
    Optional<String> obstacle = Optional.empty();
    List<PastDecision> history = List.of();

    Service(ServiceState state, NodeName node) {
      record = ServiceRecord.of(state, node, "a");
    }

    Service with(Consumer<Service> change) {
      change.accept(this);
      return this;
    }

    ServiceObservation seen() throws IOException {
      if (!readable) {
        throw new IOException("node 'node1' has no quorum");
      }
      return new ServiceObservation(
          queued,
          ServiceConfig.of(requested, record.node()),
          record,
          disarm,
          master,
          new ServiceObservation.OnNode(online, lrm, Optional.of(runs), lock, order, obstacle),
          history);
    }
  }

  private static Service in(ServiceState state) {
    return new Service(state, NODE1);
  }

  private static Service off(ServiceState state) {
    return in(state).with(it -> it.requested = RequestedState.STOPPED);
  }

  private static Service running(NodeName node) {
    return new Service(STARTED, node)
        .with(it -> it.record = it.record.withRunning(true))
        .with(it -> it.runs = true);
  }

  private static Service migrating(NodeName from, NodeName to) {
    return new Service(MIGRATE, from)
        .with(it -> it.record = it.record.withTarget(to))
        .with(it -> it.lock = "migrate");
  }

  private static Disarm frozen() {
    return new Disarm(Disarm.Mode.FREEZE, Disarm.Phase.DISARMING);
  }

  @Override
  public void line(String text) {
    lines.add(text);
  }

  @Override
  public void warn(String text) {
    warnings.add(text);
  }

  private RequestFollower follower(RequestFollower.Sleeper sleeper) {
    return new RequestFollower(
        (sid, now) -> timeline.floorEntry(elapsed.toSeconds()).getValue().seen(),
        () -> Instant.ofEpochSecond(BEGIN).plus(elapsed),
        () -> elapsed.toNanos(),
        sleeper);
  }

  private void await(HaGoal goal, Map<Integer, Service> bySecond) throws Exception {
    bySecond.forEach((second, service) -> timeline.put((long) second, service));
    follower(time -> elapsed = elapsed.plus(time)).await(VM, goal, this);
  }

  @Test
  void aStartLastsUntilTheGuestIsConfirmedAndPublishedAsRunning() throws Exception {
    Service unpublished = running(NODE1).with(it -> it.runs = false);

    await(
        START,
        Map.of(
            0,
            in(STOPPED),
            2,
            in(REQUEST_START),
            4,
            in(STARTED),
            300,
            unpublished,
            305,
            running(NODE1)));

    assertThat(elapsed.toSeconds()).isEqualTo(305);
    assertThat(warnings).isEmpty();
    assertThat(lines)
        .containsExactly(
            "vm:100: waiting for the HA manager",
            "vm:100: starting on node 'node1'",
            "vm:100: it is running on node 'node1'");
  }

  @Test
  void aStartIsNotDoneWhileAStopIsQueued() {
    Service queued = running(NODE1).with(it -> it.queued = true);

    assertThatThrownBy(() -> await(START, Map.of(0, queued, 20, off(STOPPED))))
        .hasMessageContaining("has stopped it");
  }

  @Test
  void aStartLastsThroughAQueuedMigration() throws Exception {
    await(
        START,
        Map.of(
            0, running(NODE1).with(it -> it.queued = true),
            10, migrating(NODE1, NODE2),
            40, running(NODE2)));

    assertThat(lines).last().isEqualTo("vm:100: it is running on node 'node2'");
    assertThat(warnings).isEmpty();
  }

  @Test
  void aStopLastsThroughTheQueueAndALongShutdown() throws Exception {
    Service queued = running(NODE1).with(it -> it.queued = true);

    await(STOP, Map.of(0, queued, 10, off(REQUEST_STOP), 600, off(STOPPED)));

    assertThat(elapsed.toSeconds()).isEqualTo(600);
    assertThat(lines).last().isEqualTo("vm:100: it is stopped");
    assertThat(warnings).isEmpty();
  }

  @Test
  void aMigrationLastsUntilTheGuestRunsOnTheTargetEvenIfHaIsDisarmedMeanwhile() throws Exception {
    await(
        MOVE,
        Map.of(
            0, running(NODE1).with(it -> it.queued = true),
            10, migrating(NODE1, NODE2),
            100, migrating(NODE1, NODE2).with(it -> it.disarm = frozen()),
            3600, new Service(STARTED, NODE2),
            3610, running(NODE2)));

    assertThat(elapsed.toSeconds()).isEqualTo(3610);
    assertThat(warnings).isEmpty();
  }

  @Test
  void aStoppedGuestHasMigratedWhenItIsOnTheTarget() throws Exception {
    Service there = new Service(STOPPED, NODE2).with(it -> it.requested = RequestedState.STOPPED);

    await(MOVE, Map.of(0, off(STOPPED).with(it -> it.queued = true), 5, there));

    assertThat(lines).last().isEqualTo("vm:100: it is on node 'node2'");
  }

  @Test
  void aFailoverAfterTheGuestHasArrivedDoesNotFailTheMigration() throws Exception {
    await(
        MOVE,
        Map.of(
            0,
            migrating(NODE1, NODE2),
            5,
            new Service(STARTED, NODE2),
            7,
            new Service(FENCE, NODE2),
            10,
            running(NODE1)));

    assertThat(warnings)
        .singleElement()
        .asString()
        .contains("has reached node 'node2'", "since moved it to node 'node1'");
  }

  @Test
  void aMigrationThatARuleReversesEndsWithAWarning() throws Exception {
    await(MOVE, Map.of(0, migrating(NODE1, NODE2), 5, migrating(NODE2, NODE1)));

    assertThat(warnings).singleElement().asString().contains("migrating it on to node 'node1'");
  }

  @Test
  void aFailedMigrationFailsWithTheReasonsSinceTheRequest() {
    List<PastDecision> history =
        List.of(
            new PastDecision(BEGIN - 60, VM, "an earlier failure"),
            new PastDecision(BEGIN + 5, VM, "bridge 'vmbr1' does not exist"));
    Service back = running(NODE1).with(it -> it.history = history);

    assertThatThrownBy(
            () -> await(MOVE, Map.of(0, migrating(NODE1, NODE2), 5, running(NODE1), 6, back)))
        .hasMessageStartingWith(
            "HA could not migrate vm:100 to node 'node2': it is on node 'node1'");
    assertThat(lines)
        .contains("vm:100: bridge 'vmbr1' does not exist")
        .doesNotContain("vm:100: an earlier failure");
  }

  static Stream<Arguments> failures() {
    return Stream.of(
        Arguments.of(START, in(ERROR), "HA could not start vm:100: it is in state error"),
        Arguments.of(STOP, off(ERROR), "HA could not stop vm:100: it is in state error"),
        Arguments.of(MOVE, new Service(ERROR, NODE2), "state error on node 'node2'"),
        Arguments.of(MOVE, in(FENCE), "it is on node 'node1', in state fence"),
        Arguments.of(START, off(STOPPED), "another request has stopped it"),
        Arguments.of(STOP, running(NODE1), "its requested state is started again"),
        Arguments.of(
            START,
            in(STARTED).with(it -> it.requested = RequestedState.IGNORED),
            "no longer under HA management"),
        Arguments.of(START, in(STOPPED), "HA did not start vm:100 within 2 minutes"),
        Arguments.of(
            START,
            in(STARTED).with(it -> it.readable = false),
            "cannot tell whether HA was able to start vm:100: node 'node1' has no quorum"));
  }

  @ParameterizedTest
  @MethodSource("failures")
  void whatHaHasNotDoneFails(HaGoal goal, Service service, String message) {
    assertThatThrownBy(() -> await(goal, Map.of(0, service)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(message)
        .hasMessageEndingWith("see 'ha-manager why vm:100'");
  }

  static Stream<Arguments> deferrals() {
    return Stream.of(
        Arguments.of(START, in(FREEZE).with(it -> it.disarm = frozen()), "disarmed in mode freeze"),
        Arguments.of(STOP, off(FREEZE).with(it -> it.disarm = frozen()), "arm-ha"),
        Arguments.of(START, in(STOPPED).with(it -> it.master = false), "no HA master is active"),
        Arguments.of(START, in(STARTED).with(it -> it.lrm = false), "'node1' is not active"),
        Arguments.of(START, running(NODE1).with(it -> it.online = false), "'node1' is offline"),
        Arguments.of(STOP, off(FENCE), "must be fenced"),
        Arguments.of(START, in(RECOVERY), "fail over"),
        Arguments.of(START, in(FREEZE), "frozen"),
        Arguments.of(STOP, off(REQUEST_STOP).with(it -> it.lock = "backup"), "locked (backup)"),
        Arguments.of(MOVE, migrating(NODE1, NODE2).with(it -> it.lock = "clone"), "locked (clone)"),
        Arguments.of(
            START,
            in(STARTED).with(it -> it.order = Optional.of("vm:101 to be ready")),
            "its start waits for vm:101"),
        Arguments.of(
            START,
            in(STARTED).with(it -> it.obstacle = Optional.of("storage 'nas' is unreachable")),
            "it cannot start yet: storage 'nas'"));
  }

  @ParameterizedTest
  @MethodSource("deferrals")
  void whereHaCannotActTheWaitEndsWithTheReason(HaGoal goal, Service service, String reason)
      throws Exception {
    await(goal, Map.of(0, service));

    assertThat(warnings).singleElement().asString().contains("is deferred", reason);
    assertThat(elapsed).isLessThan(Duration.ofMinutes(1));
  }

  @Test
  void aBriefObstacleIsWaitedFor() throws Exception {
    await(
        START,
        Map.of(
            0, in(STOPPED).with(it -> it.master = false),
            20, in(STARTED).with(it -> it.readable = false),
            40, in(STARTED).with(it -> it.lock = "snapshot"),
            45, running(NODE1)));

    assertThat(warnings).isEmpty();
    assertThat(lines).last().isEqualTo("vm:100: it is running on node 'node1'");
  }

  @Test
  void aCommandWaitsForAStartThatWouldDropIt() throws Exception {
    await(new HaGoal.Settled(), Map.of(0, in(REQUEST_START), 7, in(STARTED)));

    assertThat(elapsed.toSeconds()).isEqualTo(7);
  }

  @Test
  void stoppingTheTaskSaysThatTheRequestStays() {
    timeline.put(0L, in(STARTED));
    RequestFollower follower =
        follower(_ -> {
          throw new InterruptedException();
        });

    assertThatThrownBy(() -> follower.await(VM, START, this))
        .isInstanceOf(InterruptedException.class);
    assertThat(lines).last().asString().contains("does not withdraw the request");
  }

  @Test
  void waitingTasksLeaveRoomForThoseThatDoTheWork() throws Exception {
    timeline.put(0L, in(STARTED));
    AtomicReference<RequestFollower> follower = new AtomicReference<>();
    // Each wait begins another one, until one is turned away.
    follower.set(
        follower(_ -> {
          try {
            follower.get().await(VM, START, this);
          } catch (IOException failed) {
            throw new AssertionError(failed);
          }
          timeline.put(0L, running(NODE1));
        }));

    follower.get().await(VM, START, this);

    assertThat(warnings).singleElement().asString().contains("already waiting for HA");
    assertThat(lines)
        .filteredOn(line -> line.contains("is running"))
        .hasSize(RequestFollower.MAX_WAITING);
  }
}
