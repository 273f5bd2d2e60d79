package org.quorate.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.update.apt.PackageChange;
import tools.jackson.databind.json.JsonMapper;

/** Single steps that the simulator's random runs do not reach. */
class UpdateMachineTest {
  private static final long HOUR = 3_600_000;
  private static final UpdateOptions OPTIONS =
      new UpdateOptions(true, "", UpdateOptions.Reboot.NEVER, true, Set.of(), 30);

  private final Map<String, AgentStatus> agents = new HashMap<>();
  private final List<UpdateFacts.GuestFacts> guests = new ArrayList<>();
  private final Map<Integer, UpdateFacts.Destination> destinations = new HashMap<>();
  private final List<Message> obstacles = new ArrayList<>();
  private final Set<String> maintenance = new HashSet<>();
  private final List<UpdateCommand> commands = new ArrayList<>();
  private UpdateRun run =
      UpdateRun.begin("1", OPTIONS, "b", List.of("a", "b"), 0, Optional.empty());
  private final Set<Integer> pending = new HashSet<>();
  private final Map<Integer, String> failures = new HashMap<>();
  private long nowMs;
  private boolean haSettled = true;

  private final class Facts implements UpdateFacts {
    @Override
    public Optional<AgentStatus> agent(String node) {
      return Optional.ofNullable(agents.get(node));
    }

    @Override
    public List<GuestFacts> guests() {
      return guests;
    }

    @Override
    public Map<Integer, Destination> destinations(String node) {
      return destinations;
    }

    @Override
    public List<Message> obstacles(String node) {
      return obstacles;
    }

    @Override
    public List<Message> defects(String node) {
      return obstacles;
    }

    @Override
    public boolean isPending(int vmid) {
      return pending.contains(vmid);
    }

    @Override
    public Optional<Message> failure(int vmid) {
      return Optional.ofNullable(failures.get(vmid)).map(Message::verbatim);
    }

    @Override
    public long ageMs(long storedMs) {
      return nowMs - storedMs;
    }

    @Override
    public Maintenance maintenance() {
      return new Maintenance(true, haSettled, maintenance);
    }

    @Override
    public boolean hasCeph() {
      return false;
    }

    @Override
    public Optional<Boolean> noout() {
      return Optional.empty();
    }
  }

  private void steps(int count) {
    for (int step = 0; step < count; step++) {
      UpdateMachine.Result result = UpdateMachine.step(run, new Facts(), nowMs);
      run = result.run();
      commands.addAll(result.commands());
      for (UpdateCommand command : result.commands()) {
        if (command instanceof UpdateCommand.SetMaintenance(String node, boolean enabled)) {
          var unused = enabled ? maintenance.add(node) : maintenance.remove(node);
        }
      }
    }
  }

  private void answer(String node, Map<String, String> packages, String error) {
    agents.put(
        node,
        new AgentStatus(
            "boot",
            run.attemptId(),
            NodeOrder.DOWNLOAD,
            Message.verbatim(error),
            packages,
            Map.of("quorate", "1"),
            false));
  }

  @BeforeEach
  void bothHaveDownloaded() {
    answer("a", Map.of("quorate", "2"), "");
    answer("b", Map.of("quorate", "2"), "");
  }

  @Test
  void aNodeThatKeepsAnOldVersionFailsTheRunBeforeAnyChange() {
    answer("b", Map.of(), "");
    steps(5);
    assertThat(run.reason().text()).startsWith("node b would have quorate 1, and another node 2");
    assertThat(commands).isEmpty();
  }

  /** The node's answer, through JSON; without a release, as 0.3.0 publishes it. */
  private void downloaded(String node, String release, String qemu, String quorate, String tool) {
    String json =
        """
        {"bootId":"boot","attemptId":"%s","done":"DOWNLOAD","error":"","rebootNeeded":false,%s
         "packages":{"quorate":"%s","tool":"%s"},"kept":{"quorate":"1","qemu-system-x86":"%s"}}
        """
            .formatted(
                run.attemptId(),
                release.isEmpty()
                    ? ""
                    : "\"release\":{\"id\":\"debian\",\"version\":\"" + release + "\"},",
                quorate,
                tool,
                qemu);
    AgentStatus status = JsonMapper.shared().readValue(json, AgentStatus.class);
    assertThat(CompressedJson.read(CompressedJson.bytes(status), AgentStatus.class))
        .hasValue(status);
    agents.put(node, status);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          13 | 10                          | 2 | 1.13 | RUNNING | ''
          13 | 10                          | 3 | 1.13 | FAILED  | node b would have quorate 3, and another node 2
          12 | 7.2                         | 2 | 1.13 | FAILED  | node b would have tool 1.13, and another node 1.12
          '' | 1:10.0.13+ds-0+deb13u1      | 2 | 1.13 | RUNNING | ''
          '' | 1:7.2+dfsg-7+deb12u18+b3    | 2 | 1.13 | FAILED  | node b would have tool 1.13
          '' | 1:10.0+ds-2+deb13u1~bpo12+1 | 2 | 1.13 | FAILED  | node b would have tool 1.13
          '' | 10                          | 2 | 1.12 | RUNNING | ''
          '' | 10                          | 2 | 1.13 | RUNNING | node b does not report its Debian release
          '' | 10                          | 3 | 1.12 | FAILED  | node b would have quorate 3
          """)
  void acrossDebianReleasesOnlyQuorateMustHaveOneVersion(
      String release,
      String qemu,
      String quorate,
      String tool,
      UpdateRun.State state,
      String said) {
    downloaded("a", "12", "7.2", "2", "1.12");
    downloaded("b", release, qemu, quorate, tool);
    steps(1);
    assertThat(run.state()).isEqualTo(state);
    String told = run.reason().text() + Message.joined("", run.warnings());
    assertThat(told).startsWith(said);
    assertThat(told.isEmpty()).isEqualTo(said.isEmpty());
  }

  @Test
  void aGuestThatCouldMigrateIsNotShutDownForAPassingObstacle() {
    guests.add(new UpdateFacts.GuestFacts(GuestType.VM, 100, "a", true, false, false));
    destinations.put(100, new UpdateFacts.Destination("b", Message.EMPTY));
    steps(3);
    destinations.put(100, new UpdateFacts.Destination("", Message.verbatim("b is busy")));
    steps(5);
    assertThat(run.current().orElseThrow().waitingFor().text()).contains("b is busy");
    destinations.put(100, new UpdateFacts.Destination("b", Message.EMPTY));
    steps(1);
    assertThat(commands)
        .containsExactly(
            new UpdateCommand.SetMaintenance("a", true), new UpdateCommand.Migrate(100, "a", "b"));
  }

  @Test
  void aLockedGuestHoldsItsNodeUpBeforeItIsEmptied() {
    guests.add(new UpdateFacts.GuestFacts(GuestType.VM, 100, "a", false, true, false));
    steps(5);
    assertThat(run.current().orElseThrow().waitingFor().text()).contains("VM 100 is locked");
    assertThat(commands).isEmpty();
  }

  @Test
  void aContainerThatDoesNotStartAfterItsRestartMigrationFailsTheRun() {
    guests.add(new UpdateFacts.GuestFacts(GuestType.CONTAINER, 200, "a", true, false, false));
    destinations.put(200, new UpdateFacts.Destination("b", Message.EMPTY));
    steps(5);
    assertThat(commands).contains(new UpdateCommand.Migrate(200, "a", "b"));

    guests.set(0, new UpdateFacts.GuestFacts(GuestType.CONTAINER, 200, "b", false, true, false));
    pending.add(200);
    steps(3);
    assertThat(run.current().orElseThrow().waitingFor().text()).isEqualTo("CT 200 to leave");

    guests.set(0, new UpdateFacts.GuestFacts(GuestType.CONTAINER, 200, "b", false, false, false));
    pending.clear();
    failures.put(200, "no such bridge");
    steps(1);
    assertThat(run.reason().text())
        .endsWith("CT 200 does not run on node b after its migration: no such bridge");
  }

  @ParameterizedTest
  @ValueSource(strings = {"resume", "a b", "b"})
  void aHalfInstalledNodeGetsNoGuestsWhenTheNextAttemptFailsToo(String next) {
    steps(6);
    answer("a", Map.of(), "dpkg failed");
    steps(2);
    assertThat(run.reason().text()).isEqualTo("node a, step install: dpkg failed");
    run =
        next.equals("resume")
            ? run.resumed(nowMs)
            : UpdateRun.begin("2", OPTIONS, "b", List.of(next.split(" ")), nowMs, Optional.of(run));
    obstacles.add(Message.verbatim("a is broken"));
    steps(2);
    nowMs += HOUR;
    steps(3);
    assertThat(run.state()).isEqualTo(UpdateRun.State.FAILED);
    assertThat(maintenance).containsExactly("a");
    run = run.aborted(nowMs);
    steps(6);
    assertThat(run.isSettled()).isTrue();
    assertThat(maintenance.isEmpty())
        .as("released, unless the run left it out")
        .isEqualTo(!next.equals("b"));
  }

  @Test
  void aRebootThatAnAbortSkippedIsDueWhenTheRunIsResumed() {
    UpdateOptions reboots =
        new UpdateOptions(true, "", UpdateOptions.Reboot.ALWAYS, true, Set.of(), 30);
    run = UpdateRun.begin("1", reboots, "b", List.of("a", "b"), 0, Optional.empty());
    answer("a", Map.of(), "");
    answer("b", Map.of(), "");
    stepsUntil(NodeProgress.Step.RECHECK);
    obstacles.add(Message.verbatim("the cluster is degraded"));
    run = run.aborted(nowMs);
    steps(2);
    nowMs += HOUR;
    steps(1);

    obstacles.clear();
    run = run.resumed(nowMs);
    steps(3);

    assertThat(run.nodes().getFirst().step()).isEqualTo(NodeProgress.Step.REBOOT);
  }

  /** A failed run could be resumed, and would pass over the node that the abort left unchanged. */
  @Test
  void anAbortDoesNotFailWhileItEndsTheMaintenanceMode() {
    stepsUntil(NodeProgress.Step.EVACUATE);
    haSettled = false;
    run = run.aborted(nowMs);
    steps(2);
    nowMs += 2 * HOUR;
    steps(2);
    assertThat(run.state()).isEqualTo(UpdateRun.State.ABORTED);
    assertThat(run.warnings())
        .map(Message::text)
        .containsExactly("node a: timed out waiting for the end of HA's maintenance mode");

    haSettled = true;
    steps(2);
    assertThat(maintenance).isEmpty();
  }

  /** Node a is back in service, and is to get VM 100 back from b, or to start it again. */
  private void returning(boolean migrated) {
    guests.add(
        new UpdateFacts.GuestFacts(
            GuestType.VM, 100, migrated ? "b" : "a", migrated, false, false));
    NodeProgress node =
        NodeProgress.of("a", 0)
            .withGuests(migrated ? Set.of(100) : Set.of(), migrated ? Set.of() : Set.of(100))
            .in(NodeProgress.Step.RETURN, nowMs);
    run =
        new UpdateRun(
            "1",
            1,
            OPTIONS,
            UpdateRun.State.RUNNING,
            "b",
            0,
            List.of(node),
            UpdateRun.Suspended.NOTHING,
            Message.EMPTY,
            List.of());
    pending.add(100);
    steps(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTimeoutWhileGuestsReturnFailsTheRun(boolean migrated) {
    returning(migrated);
    nowMs += 2 * HOUR;
    steps(2);
    assertThat(run.reason().text())
        .startsWith("node a, step return: timed out waiting for: VM 100");

    guests.set(0, new UpdateFacts.GuestFacts(GuestType.VM, 100, "a", true, false, false));
    run = run.resumed(nowMs);
    steps(2);
    assertThat(run.state()).isEqualTo(UpdateRun.State.DONE);
  }

  @ParameterizedTest
  @CsvSource({"true, DONE", "false, FAILED"})
  void aGuestThatDoesNotReturnFailsTheRunUnlessItRuns(boolean migrated, UpdateRun.State state) {
    returning(migrated);
    failures.put(100, "no memory");
    steps(2);
    assertThat(run.state()).isEqualTo(state);
    assertThat(run.reason().text() + run.warnings()).contains("no memory");
  }

  @Test
  void aRunThatHasBegunContinuesOnAClockThatIsBehind() {
    run = UpdateRun.begin("1", OPTIONS, "b", List.of("a", "b"), HOUR, Optional.empty());
    agents.remove("b");
    steps(1);
    assertThat(NodeOrder.of(run, "b", "boot", true, 0, 0)).isEqualTo(NodeOrder.NONE);
    nowMs = HOUR;
    steps(1);
    assertThat(NodeOrder.of(run, "b", "boot", true, 0, 0)).isEqualTo(NodeOrder.DOWNLOAD);
    nowMs = 0;
    answer("b", Map.of("quorate", "2"), "");
    stepsUntil(NodeProgress.Step.INSTALL);
  }

  private void stepsUntil(NodeProgress.Step step) {
    for (int i = 0; i < 10 && run.nodes().getFirst().step() != step; i++) {
      steps(1);
    }
    assertThat(run.nodes().getFirst().step()).isEqualTo(step);
  }

  /** A run is begun by one version and continued by the next, and they take turns in between. */
  @Test
  void theStoredRunOfThisAndALaterVersionIsRead() {
    String stored =
        """
        {"id":"1","attempt":1,"state":"RUNNING","leader":"b","startMs":0,"reason":"","warnings":[],"later":1,
         "options":{"packages":true,"file":"","reboot":"NEVER","stopGuests":true,"ignoredChecks":[],"timeoutMinutes":30},
         "suspended":{"maintenance":[],"changed":[],"noout":false},
         "nodes":[{"node":"a","step":"DOWNLOAD","sinceMs":0,"packages":0,"reboot":false,"bootId":"","migrated":[],"stopped":[],"stopping":{},"waitingFor":""}]}
        """;
    assertThat(JsonMapper.shared().readValue(stored, UpdateRun.class))
        .isEqualTo(UpdateRun.begin("1", OPTIONS, "b", List.of("a"), 0, Optional.empty()));
  }

  @Test
  void aTargetNeedsRoomForTheConfiguredMemory() {
    assertThat(
            Placement.of(
                    List.of(
                        new Placement.Candidate(100, 1, 8, Set.of("b"), Message.EMPTY),
                        new Placement.Candidate(101, 1, 8, Set.of("b"), Message.EMPTY)),
                    Map.of("b", 8L))
                .values())
        .extracting(UpdateFacts.Destination::node)
        .containsExactly("b", "");
  }

  @Test
  void anUnconfiguredPackageIsAChangeAndCephNeedsAReboot() {
    assertThat(
            PackageChange.parse(
                "Inst ceph-osd [1] (2 Debian:12 [amd64])\nConf aa (2 Debian:12 [all])\nConf ceph-osd (2 Debian:12 [amd64])\n"))
        .extracting(change -> change.name() + " " + change.needsReboot())
        .containsExactly("ceph-osd true", "aa false");
  }
}
