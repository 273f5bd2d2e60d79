package org.quorate.ha.guestcalls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.ha.files.DirectMoves;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.status.RecoveryProof;
import org.quorate.linux.local.LocalFrame;
import org.quorate.linux.process.GuestLockFiles;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.testing.Suite;
import org.quorate.tree.Tree;

/**
 * Uses a fake quorate-api on a real socket to test which calls are made and which answers are
 * trusted.
 */
class ApiGuestsTest {
  private static final ServiceId VM = ServiceId.parse("100");
  private static final ServiceId CT = ServiceId.parse("ct:200");
  private static final String TASK_OK =
      "{\"status\":200,\"data\":{\"status\":\"stopped\",\"exitstatus\":\"OK\"}}";

  private static final int NOT_HERE_SO_OFTEN = 5;

  @TempDir Path directory;
  private final List<String> calls = new CopyOnWriteArrayList<>();
  private volatile UnaryOperator<String> answers = call -> "{\"status\":200,\"data\":\"UPID\"}";
  private ServerSocketChannel server;
  private Process qemu;

  @BeforeEach
  void listen() throws IOException {
    server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(socket()));
    Thread.ofPlatform().daemon().start(this::serve);
    qemu = new ProcessBuilder("sleep", "600").start();
  }

  @AfterEach
  void close() throws IOException {
    server.close();
    qemu.destroyForcibly();
  }

  private Path socket() {
    return directory.resolve("api.sock");
  }

  private void serve() {
    while (true) {
      try (SocketChannel peer = server.accept()) {
        LocalFrame call = LocalFrame.read(new DataInputStream(Channels.newInputStream(peer)));
        if (call == null) {
          continue;
        }
        String text = new String(call.payload(), StandardCharsets.UTF_8);
        calls.add(text);
        byte[] answer = answers.apply(text).getBytes(StandardCharsets.UTF_8);
        if (answer.length == 0) {
          continue;
        }
        new LocalFrame(LocalFrame.Kind.ANSWER, answer)
            .write(new DataOutputStream(Channels.newOutputStream(peer)));
      } catch (IOException ended) {
        if (!server.isOpen()) {
          return;
        }
      }
    }
  }

  private ApiGuests guests() {
    return new ApiGuests(
        new LocalApi(socket()),
        directory,
        new NodeName("node1"),
        directory.resolve("nodes"),
        directory.resolve("ha-tasks"),
        (sid, why) -> {});
  }

  @Test
  void aStartIsATaskAndSuccessIsTheProcess() {
    answers =
        call ->
            call.contains("/tasks/")
                ? "{\"status\":200,\"data\":{\"status\":\"stopped\",\"exitstatus\":\"OK\"}}"
                : "{\"status\":200,\"data\":\"UPID:node1\"}";
    assertThat(guests().start(VM)).isFalse();
    assertThat(calls.getFirst())
        .contains("\"POST\"")
        .contains("/nodes/node1/qemu/100/status/start")
        .contains("\"ha\":\"1\"")
        .contains("\"skiplock\":\"1\"");
    assertThat(calls.getLast()).contains("/nodes/node1/tasks/UPID:node1/status");
  }

  @Test
  void onlyAStartAfterAProofTellsThatTheFormerNodeIsOff() {
    answers = call -> "{\"status\":500,\"message\":\"no\"}";
    assertThat(guests().start(VM)).isFalse();
    assertThat(calls.getLast()).doesNotContain("recovered");
    assertThat(guests().start(VM, new RecoveryProof(Optional.empty()))).isFalse();
    assertThat(calls.getLast()).contains("\"recovered\":\"1\"");
  }

  private Path configure(String text) throws IOException {
    Path file = directory.resolve("nodes/node1/qemu-server/100.conf");
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  @Test
  void anObstacleHoldsAStartBackButLetsAHookScriptTry() throws IOException {
    answers =
        call ->
            call.contains("start-check")
                ? "{\"status\":200,\"data\":{\"obstacles\":[{\"text\":\"no bridge\"}]}}"
                : "{\"status\":500,\"message\":\"no\"}";
    ApiGuests guests = guests();
    configure("memory: 32\n");
    assertThat(guests.obstacle(VM)).map(Message::text).contains("no bridge");
    configure("hookscript: local:snippets/bridge.sh\n");
    assertThat(guests.obstacle(VM)).isEmpty();
    assertThat(guests.start(VM)).isFalse();
    assertThat(guests.obstacle(VM))
        .as("the failure is not counted")
        .map(Message::text)
        .contains("no bridge");
  }

  @Test
  void anAnswerWithoutTheListOfObstaclesIsNotTakenForNone() {
    answers = call -> "{\"status\":200,\"data\":{}}";
    assertThatThrownBy(() -> guests().obstacle(VM)).hasMessageContaining("unexpected response");
  }

  @Test
  void aStoppedGuestWithSharedDisksLeavesANodeWhoseApiIsDown() throws IOException {
    server.close();
    NodeName self = new NodeName("node1");
    NodeName target = new NodeName("node2");
    DirectMoves moves =
        new DirectMoves(new HaFiles(new Tree(directory, Duration.ofSeconds(60))), self);
    ApiGuests guests =
        new ApiGuests(
            new LocalApi(directory.resolve("absent.sock")),
            directory.resolve("run"),
            self,
            directory.resolve("nodes"),
            directory.resolve("ha-tasks"),
            (sid, why) -> {},
            moves::move);
    Files.writeString(directory.resolve("storage.cfg"), "rbd: ceph\n");
    configure("scsi0: local:100/vm-100-disk-0.raw\n");
    assertThat(moves.move(VM, target)).isFalse();
    Files.createDirectories(directory.resolve("mapping"));
    Files.writeString(
        directory.resolve("mapping/pci.cfg"), "gpu\n\tmap node=node1,path=0000:01:00.0\n");
    configure("scsi0: ceph:vm-100-disk-0\nhostpci0: mapping=gpu\n");
    assertThat(moves.move(VM, target)).as("the target lacks the mapped device").isFalse();
    Path file = configure("scsi0: ceph:vm-100-disk-0\n");

    assertThat(guests.obstacle(VM)).get().asString().contains("quorate-api is not running");
    assertThat(guests.move(VM, target, true)).isTrue();

    assertThat(file).doesNotExist();
    assertThat(directory.resolve("nodes/node2/qemu-server/100.conf")).exists();
  }

  @Test
  void aStopBringsItsTimeoutAndForce() {
    answers = call -> "{\"status\":500,\"message\":\"VM 100 not running\\n\"}";
    assertThat(guests().stop(VM, 7)).isTrue();
    assertThat(calls.getFirst()).contains("/status/shutdown").contains("\"timeout\":\"7\"");
    assertThat(guests().stop(VM, 0)).isTrue();
    assertThat(calls.getLast()).contains("/status/stop");
  }

  @Test
  void aTaskOfAnEarlierDaemonIsWaitedForAndNotBegunAgain() throws IOException {
    Files.writeString(directory.resolve("ha-tasks"), "vm:100 /migrate UPID:node1:7\n");
    answers = call -> "{\"status\":200,\"data\":{\"status\":\"stopped\",\"exitstatus\":\"OK\"}}";
    ApiGuests guests = guests();
    assertThat(guests.anyStartUnderWay()).isTrue();
    assertThat(guests.move(VM, new NodeName("node2"), true)).isTrue();
    assertThat(calls)
        .as("one call waits for the task's end, and one asks for its result")
        .satisfiesExactly(
            waiting -> assertThat(waiting).contains("/tasks/UPID:node1:7/log", "wait"),
            asking -> assertThat(asking).contains("/tasks/UPID:node1:7/status"));
    assertThat(guests.anyStartUnderWay()).isFalse();
  }

  @Test
  void aMigrationWhoseDaemonDiedIsJudgedByWhereItsSuccessorBringsTheGuest() throws IOException {
    Files.writeString(directory.resolve("ha-tasks"), "vm:100 /migrate UPID:node1:7\n");
    List<String> config =
        new CopyOnWriteArrayList<>(
            List.of(
                "{\"status\":200,\"data\":{\"lock\":\"migrate\"}}",
                "{\"status\":500,\"message\":\"VM 100 is on node 'node2'\"}"));
    answers =
        call ->
            call.contains("/tasks/")
                ? "{\"status\":200,\"data\":{\"status\":\"stopped\",\"exitstatus\":\"unexpected"
                    + " status\"}}"
                : config.size() > 1 ? config.removeFirst() : config.getFirst();
    Path there = directory.resolve("nodes/node2/qemu-server/100.conf");
    Files.createDirectories(there.getParent());
    Thread.ofVirtual()
        .start(() -> {
          await().until(() -> calls.size() > NOT_HERE_SO_OFTEN);
          assertThatNoException().isThrownBy(() -> Files.createFile(there));
        });
    assertThat(guests().move(VM, new NodeName("node2"), true)).as("it went").isTrue();
    assertThat(calls).as("not before it was seen there").hasSizeGreaterThan(NOT_HERE_SO_OFTEN);
    Files.delete(there);
    Files.writeString(directory.resolve("ha-tasks"), "vm:100 /migrate UPID:node1:7\n");
    config.set(0, "{\"status\":200,\"data\":{}}");
    assertThat(guests().move(VM, new NodeName("node2"), true)).as("it stayed").isFalse();
  }

  @Test
  void anOrderThatWasNotAnsweredMayStillBringUpTheGuest() {
    answers = call -> "not JSON";
    ApiGuests guests = guests();
    assertThat(guests.start(VM)).isFalse();
    assertThat(guests.startUnderWay(VM)).isTrue();
    assertThat(guests().startUnderWay(VM)).as("also for a daemon that comes after").isTrue();
    answers = call -> "{\"status\":200,\"data\":[]}";
    assertThat(guests.start(VM)).isFalse();
    assertThat(guests.startUnderWay(VM)).as("no such task runs").isFalse();
  }

  @Test
  void aMigrationWhoseRequestWasNotAnsweredIsFoundAndNotBegunAgain() throws IOException {
    Files.writeString(
        directory.resolve("ha-tasks"), "vm:100 /migrate " + TaskRecord.UNKNOWN + "\n");
    String active =
        """
        {"status":200,"data":[{"type":"vncproxy","upid":"UPID:6"},{"type":"qmigrate","upid":"UPID:7"}]}
        """;
    answers = call -> call.contains("/tasks/") ? TASK_OK : active;
    assertThat(guests().move(VM, new NodeName("node2"), true)).isTrue();
    assertThat(calls).noneMatch(call -> call.contains("POST"));
    assertThat(calls.getLast()).contains("/tasks/UPID:7/status");
  }

  @Test
  void aContainerWhoseVolumeStaysAttachedDoesNotMigrate() throws IOException {
    everyTaskSucceeds();
    new FakeContainers(directory).attach(true);
    assertThat(containers(socket()).move(CT, new NodeName("node2"), false)).isFalse();
    assertThat(calls).anyMatch(call -> call.contains("/lxc/200/status/stop"));
    assertThat(calls).noneMatch(call -> call.contains("/migrate"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"vm:100", "ct:200"})
  void aHeldGuestIsKilledAndRelocatedWhenItsHoldHasEnded(String name) throws IOException {
    ServiceId guest = ServiceId.parse(name);
    HoldRecords holds = new HoldRecords(directory.resolve(HoldRecords.NAME));
    holds.begin(guest);
    FakeContainers host = new FakeContainers(directory);
    host.populate(true);
    answers =
        call -> {
          if (call.contains("/status/stop")) {
            host.populate(false);
            CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
                .execute(() -> assertThatNoException().isThrownBy(() -> holds.end(guest, "kill")));
          }
          if (call.contains("/migrate") && holds.isHeld(guest)) {
            return "{\"status\":500,\"message\":\"it is held\"}";
          }
          return call.contains("/tasks/") ? TASK_OK : "{\"status\":200,\"data\":\"UPID:node1\"}";
        };

    assertThat(containers(socket()).move(guest, new NodeName("node2"), false)).isTrue();
  }

  @Test
  void refusedAndAbsentAreTold() {
    answers = call -> "{\"status\":403,\"message\":\"Permission check failed\"}";
    LocalApi api = new LocalApi(socket());
    assertThatThrownBy(() -> api.call("GET", "/version", Map.of()))
        .isInstanceOf(LocalApi.Refused.class)
        .hasMessage("403 Permission check failed");
    assertThatThrownBy(
            () -> new LocalApi(directory.resolve("none")).call("GET", "/version", Map.of()))
        .isInstanceOf(LocalApi.Absent.class);
    answers = call -> "not JSON";
    assertThatThrownBy(() -> api.call("GET", "/version", Map.of())).isInstanceOf(IOException.class);
  }

  @Test
  void aGuestRunsWhenItsProcessIsAQemu() throws IOException {
    Path proc = Files.createDirectories(directory.resolve("proc/42")).getParent();
    RunningGuests running = new RunningGuests(directory, proc);
    assertThat(running.runs(VM)).isFalse();
    Files.writeString(directory.resolve("100.pid"), "42\n");
    Files.writeString(proc.resolve("42/cmdline"), "/usr/bin/qemu-system-x86_64\0-id\000100\0");
    assertThat(running.runs(VM)).isTrue();
    Files.writeString(directory.resolve("100.incoming"), "node2 0123456789abcdef WAITING\n");
    assertThat(running.runs(VM)).as("while it waits for its migration").isFalse();
    assertThat(running.arrives(VM)).isTrue();
    Files.delete(directory.resolve("100.incoming"));
    Files.writeString(proc.resolve("42/cmdline"), "/bin/sleep\000600\0");
    assertThat(running.runs(VM)).isFalse();
    Files.writeString(directory.resolve("100.pid"), "../../etc\n");
    assertThat(running.runs(VM)).isFalse();
  }

  @Test
  void anotherProcessWithTheOldPidIsNoGuest() throws IOException {
    Files.writeString(directory.resolve("100.pid"), qemu.pid() + "\n");
    assertThat(guests().running(Set.of(VM))).isEmpty();
  }

  private ApiGuests containers(Path api) {
    NodeName self = new NodeName("node1");
    return new ApiGuests(
        new LocalApi(api),
        directory.resolve("run"),
        new FakeContainers(directory).local(),
        self,
        directory.resolve("nodes"),
        directory.resolve("ha-tasks"),
        (sid, why) -> {},
        new DirectMoves(new HaFiles(new Tree(directory, Duration.ofSeconds(60))), self)::move);
  }

  private Path onSharedStorage(ServiceId sid) throws IOException {
    Files.writeString(directory.resolve("storage.cfg"), "rbd: ceph\n");
    Path file = directory.resolve(HaFiles.guestPath(sid, new NodeName("node1")));
    Files.createDirectories(file.getParent());
    return Files.writeString(
        file, sid.equals(VM) ? "scsi0: ceph:vm-100-disk-0\n" : "rootfs: ceph:vm-200-disk-0\n");
  }

  @Test
  void aDirectMoveThatFailsIsRepeated() throws Exception {
    Path file = onSharedStorage(VM);
    Path inTheWay = Files.createDirectories(directory.resolve("nodes/node2/qemu-server/100.conf"));
    ApiGuests guests = containers(directory.resolve("absent.sock"));
    FutureTask<Boolean> move =
        new FutureTask<>(() -> guests.move(VM, new NodeName("node2"), false));
    Thread mover = Thread.ofPlatform().start(move);
    await()
        .until(() ->
            move.isDone()
                || Arrays.stream(mover.getStackTrace())
                    .anyMatch(frame -> frame.getMethodName().equals("sleep")));

    Files.delete(inTheWay);

    assertThat(move.get()).isTrue();
    assertThat(file).doesNotExist();
  }

  @Test
  void aCheckWithoutAResponseIsRepeatedIfTheApiAnswersOtherQueries() throws IOException {
    answers = call -> calls.size() == 1 ? "" : "{\"status\":200,\"data\":{\"obstacles\":[]}}";
    assertThat(containers(socket()).obstacle(VM)).isEmpty();
    assertThat(calls)
        .extracting(call -> call.contains("/start-check"))
        .containsExactly(true, false, true);
  }

  @Test
  @Tag(Suite.SLOW)
  void guestsLeaveANodeWhoseApiHangs() throws IOException {
    Path paused = directory.resolve("paused.sock");
    try (ServerSocketChannel neverAccepts = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      neverAccepts.bind(UnixDomainSocketAddress.of(paused));
      ApiGuests guests = containers(paused);
      for (ServiceId sid : List.of(VM, CT)) {
        Path file = onSharedStorage(sid);
        assertThat(guests.obstacle(sid)).get().asString().contains("quorate-api does not respond");
        String movable = Files.readString(file);
        Files.writeString(file, movable + "lock: backup\n");
        assertThat(guests.move(sid, new NodeName("node2"), true)).isFalse();
        assertThat(guests.anyStartUnderWay()).as("a request waits in the socket").isFalse();
        Files.writeString(file, movable);
        assertThat(guests.move(sid, new NodeName("node2"), true)).isTrue();
        assertThat(file).doesNotExist();
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"vm:100", "ct:200"})
  void aGuestWhoseStartGotNoResponseLeavesUnlessThatStartHasBegun(String service)
      throws IOException {
    ServiceId sid = ServiceId.parse(service);
    NodeName target = new NodeName("node2");
    Path file = onSharedStorage(sid);
    Files.writeString(directory.resolve("ha-tasks"), service + " /status/start ?\n");
    answers = call -> call.contains("POST") ? "{\"status\":500,\"message\":\"no\"}" : TASK_OK;
    ApiGuests guests = containers(socket());
    Path locks = Files.createDirectories(directory.resolve(GuestLockFiles.DIRECTORY));
    Path lock = Files.createFile(GuestLockFiles.of(locks, VmId.parse(sid.name())));

    try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.WRITE);
        FileLock starting = channel.lock()) {
      assertThat(guests.move(sid, target, false)).isFalse();
      assertThat(file).exists();
    }

    assertThat(guests.move(sid, target, false)).isTrue();
    assertThat(file).doesNotExist();
    assertThat(guests.anyStartUnderWay()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyAStartThatGotNoResponseIsAnObstacleAndHoldsBackAMigration(boolean answered)
      throws IOException {
    Files.writeString(directory.resolve("ha-tasks"), "vm:100 /status/stop ?\n");
    String refusal = answered ? "{\"status\":500,\"message\":\"no\"}" : "";
    answers =
        call -> call.contains("POST") ? refusal : "{\"status\":200,\"data\":{\"obstacles\":[]}}";
    ApiGuests guests = containers(socket());

    assertThat(guests.start(VM)).isFalse();

    assertThat(guests.obstacle(VM).isEmpty()).isEqualTo(answered);
    assertThat(guests.move(VM, new NodeName("node2"), false)).isFalse();
    assertThat(calls.stream().anyMatch(call -> call.contains("/migrate"))).isEqualTo(answered);
  }

  private void everyTaskSucceeds() {
    answers = call -> call.contains("/tasks/") ? TASK_OK : "{\"status\":200,\"data\":\"UPID\"}";
  }

  @Test
  void aContainerIsStartedAsRecoveredOnlyWithTheNameOfTheFencedNode() {
    answers = call -> "{\"status\":500,\"message\":\"no\"}";
    ApiGuests guests = containers(socket());
    assertThat(guests.start(CT, new RecoveryProof(Optional.empty()))).isFalse();
    assertThat(calls.getLast())
        .contains("/nodes/node1/lxc/200/status/start")
        .doesNotContain("recovered");
    assertThat(guests.start(CT, new RecoveryProof(Optional.of(new NodeName("node3"))))).isFalse();
    assertThat(calls.getLast()).contains("\"recovered\":\"1\"", "\"recovered-from\":\"node3\"");
  }

  @Test
  void aMountedContainerIsNeitherRunningNorStopped() throws IOException {
    everyTaskSucceeds();
    FakeContainers host = new FakeContainers(directory);
    host.attach(true);
    ApiGuests guests = containers(socket());
    assertThat(guests.running(Set.of(CT))).isEmpty();
    assertThat(guests.attached(Set.of(CT))).containsExactly(CT);
    assertThat(guests.start(CT)).isFalse();
    assertThat(guests.stop(CT, 30)).as("the task left the volume attached").isFalse();

    host.populate(true);
    assertThat(guests.running(Set.of(CT))).containsExactly(CT);
    host.populate(false);
    Files.delete(host.recordFile());
    assertThat(guests.stop(CT, 30)).isTrue();
  }

  @Test
  void aRunningContainerMigratesByARestart() throws IOException {
    everyTaskSucceeds();
    new FakeContainers(directory).populate(true);
    Path file = Files.createDirectories(directory.resolve("nodes/node1/lxc")).resolve("200.conf");
    Files.writeString(file, "startup: down=25\n");
    assertThat(containers(socket()).move(CT, new NodeName("node2"), false)).isTrue();
    assertThat(calls.stream().filter(call -> call.contains("POST")).findFirst().orElseThrow())
        .contains("/lxc/200/migrate", "\"restart\":\"1\"", "\"timeout\":\"25\"", "\"ha\":\"1\"")
        .doesNotContain("online");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whileTheApiIsDownOrSilentAnEndedContainerIsReleasedBeforeItLeaves(boolean silent)
      throws IOException {
    answers = call -> "";
    FakeContainers host = new FakeContainers(directory);
    host.attach(true);
    Files.writeString(directory.resolve("storage.cfg"), "nfs: nas\n");
    Path file = Files.createDirectories(directory.resolve("nodes/node1/lxc")).resolve("200.conf");
    Files.writeString(file, "rootfs: nas:200/subvol-200-disk-0.subvol\n");

    ApiGuests guests = containers(silent ? socket() : directory.resolve("absent.sock"));
    assertThat(guests.move(CT, new NodeName("node2"), false)).isTrue();
    assertThat(calls).noneMatch(call -> call.contains("POST"));

    assertThat(host.recordFile()).doesNotExist();
    assertThat(directory.resolve("nodes/node2/lxc/200.conf")).exists();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFailedFinalSyncIsRepeatedOnlyIfItsDaemonHasDied(boolean died) {
    String upid =
        "UPID:node1:%08X:00000001:00000001:finalsync:100:root@pam:"
            .formatted(died ? Integer.MAX_VALUE : ProcessHandle.current().pid());
    answers =
        call ->
            call.contains("/final-sync")
                ? "{\"status\":200,\"data\":\"" + upid + "\"}"
                : TASK_OK.replace("OK", "failed");
    assertThat(guests().syncReplicas(VM)).isFalse();
    assertThat(calls).filteredOn(call -> call.contains("/final-sync")).hasSize(died ? 2 : 1);
  }

  @Test
  void anInterruptCancelsTheTaskOfAFinalSync() {
    String started =
        "{\"status\":200,\"data\":\"UPID:node1:%08X:00000001:00000001:finalsync:100:root@pam:\"}"
            .formatted(ProcessHandle.current().pid());
    answers =
        call -> call.contains("/final-sync") ? started : TASK_OK.replace("stopped", "running");
    var guests = guests();
    Thread sync = Thread.ofVirtual().start(() -> guests.syncReplicas(VM));
    await().until(() -> calls.stream().anyMatch(call -> call.contains("/tasks/")));
    sync.interrupt();
    await().until(() -> calls.stream().anyMatch(call -> call.contains("DELETE")));
  }
}
