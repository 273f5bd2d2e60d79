package org.quorate.api.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.access.pool.GuestPools;
import org.quorate.api.Verb;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.clusterfs.client.status.NodeFeature;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.ha.manage.enrolment.Enrolment;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.LrmStatus;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.ServiceId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.tasks.TaskList;
import org.quorate.storage.node.Storages;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.Quorum;

/** The enrolment job of node1, with the methods that configure it. */
class HaByDefaultTest extends HaStory implements Enrolment.Local {
  private static final String DEFAULT = "/cluster/ha/quorate/default";
  private static final ServiceId VM = ServiceId.parse("vm:100");
  private static final VmId ID = VmId.parse("100");

  private final Set<String> running = new HashSet<>();
  private final Set<String> busy = new HashSet<>();
  private final Set<String> syncing = new HashSet<>();
  private Runnable whenLocked = () -> {};
  private Enrolment job;

  @Override
  public void interruptSync(ServiceId sid) {
    syncing.remove(sid.name());
  }

  @Override
  public Optional<Closeable> lockIfIdle(ServiceId sid) {
    whenLocked.run();
    return busy.contains(sid.name()) || syncing.contains(sid.name())
        ? Optional.empty()
        : Optional.of(() -> {});
  }

  @Override
  public boolean isBusy(ServiceId sid) {
    return busy.contains(sid.name());
  }

  @Override
  public boolean running(ServiceId sid) {
    return running.contains(sid.name());
  }

  @BeforeEach
  void aNodeWithAnLrm() throws IOException {
    lrm(Instant.now().plusSeconds(3600));
    published.put("node1 " + NodeFeature.ENROLMENT.key(), "1");
    write("storage.cfg", "dir: tank\n\tpath /tank\n\nnfs: nas\n\tserver a\n\texport /x\n");
    job =
        new Enrolment(
            NODE1,
            resources,
            cluster(),
            () -> GuestPools.byGuest(resources.files().tree()),
            this,
            InstantSource.system());
  }

  @Test
  void guestsAreEnrolledInTheStateThatTheyAreIn() throws Exception {
    Files.createDirectories(directory.resolve("nodes/node1/lxc"));
    write("nodes/node1/lxc/200.conf", "rootfs: nas:200/vm-200-disk-0.raw\n");
    guest(101, "onboot: 1");
    running.add("200");
    assertThat(enrolled()).isEmpty();
    enable();
    assertThat(enrolled()).containsExactly("ct:200 started", "vm:100 stopped");
    running.add("101");
    for (int run = 0; run < 7; run++) {
      job.run();
    }
    assertThat(states()).contains("vm:101 started");
  }

  @Test
  void theListingAndWhySayWhyOthersAreNot() throws Exception {
    guest(100, "scsi0: tank:100/vm-100-disk-0.raw");
    guest(101, "hostpci0: 01:00");
    guest(102, "lock: create");
    guest(103, "template: 1");
    guest(104, "scsi0: tank:104/vm-104-disk-0.raw");
    write("replication.cfg", "local: 104-0\n\ttarget node2\n");
    enable();
    assertThat(enrolled()).isEmpty();
    assertThat(listing())
        .contains(
            "state=blocked, reason=its disk scsi0 is on 'tank'",
            "hostpci0",
            "locked (create)",
            "complete replica")
        .doesNotContain("vm:103");
    assertThat(String.valueOf(call(Verb.GET, "/cluster/ha/quorate/why/101", Map.of())))
        .contains("HA by default has not added it: it uses device hostpci0");
  }

  @Test
  void theNearestPoolDecides() throws Exception {
    guest(101, "");
    guest(102, "");
    write("user.cfg", "pool:shop::::\npool:shop/web::101::\npool:shop/test::102::\n");
    call(Verb.POST, DEFAULT, Map.of("action", "enable", "pool", "shop"));
    call(Verb.POST, DEFAULT, Map.of("action", "disable", "pool", "shop/test"));
    assertThat(enrolled()).containsExactly("vm:101 stopped");
    call(Verb.POST, DEFAULT, Map.of("action", "inherit", "pool", "shop/test"));
    assertThat(enrolled()).containsExactly("vm:101 stopped", "vm:102 stopped");
    refused(Verb.POST, DEFAULT, Map.of("action", "enable", "pool", "nope"), "Parameter verif");
    refused(Verb.POST, DEFAULT, Map.of("action", "enable", "pool", ""), "Parameter verif");
  }

  @Test
  void nothingIsEnrolledWhileHaCouldHarmIt() throws Exception {
    enable();
    quorate = false;
    assertThat(enrolled()).isEmpty();
    quorate = true;
    for (String status :
        List.of(
            "\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"}",
            "\"node_request\":{\"node1\":{\"maintenance\":1}}",
            "\"service_status\":{\"vm:100\":{\"node\":\"node1\",\"state\":\"started\",\"uid\":\"a\"}}")) {
      write("ha/manager_status", "{" + status + "}");
      assertThat(enrolled()).as(status).isEmpty();
    }
    write("ha/manager_status", "{}");
    lrm(Instant.EPOCH);
    assertThat(enrolled()).isEmpty();
    assertThat(listing()).contains("quorate-ha does not respond");
  }

  @Test
  void theLimitOnServicesHolds() throws Exception {
    write(
        HaFiles.RESOURCES,
        IntStream.range(1000, 12_000)
            .mapToObj(id -> "vm: " + id + "\n\n")
            .collect(Collectors.joining()));
    enable();
    assertThat(listing()).contains("state=blocked, reason=HA has reached its limit");
  }

  @Test
  void aStopThatHasBypassedHaDefersTheEnrolment() throws Exception {
    running.add("100");
    enable();
    job.run();
    assertThat(commands.steered(VM)).isFalse();
    job.run();
    busy.add("100");
    assertThat(enrolled()).isEmpty();
    busy.clear();
    whenLocked = running::clear;
    assertThat(enrolled()).containsExactly("vm:100 stopped");
  }

  @Test
  void aLongSyncDoesNotDeferTheEnrolment() throws Exception {
    syncing.add("100");
    enable();
    assertThat(enrolled()).hasSize(1);
  }

  @Test
  void aStartDuringTheEnrolmentWaitsAndGoesThroughHa() throws Exception {
    FutureTask<Boolean> throughHa = new FutureTask<>(() -> commands.steered(VM));
    whenLocked =
        () -> {
          Thread start = Thread.ofPlatform().start(throughHa);
          await().until(() -> throughHa.isDone() || start.getState() == Thread.State.WAITING);
        };
    enable();
    assertThat(enrolled()).hasSize(1);
    assertThat(throughHa.get()).isTrue();
  }

  @Test
  void aGuestIsBusyDuringItsTaskAndUntilItsRestartIsRecovered() throws Exception {
    GuestModulesWiring guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(NODE1, directory, directory.resolve("run")),
            new Storages(directory.resolve("storage.cfg"), NODE1),
            ClusterPeers.ALONE,
            Quorum.of(() -> true));
    Journal journal = guests.shared.journal;
    TaskList tasks =
        TaskList.open(
            NODE1, directory.resolve("tasks"), InstantSource.system(), () -> {}, (_, body) -> body);
    IdleGuests local =
        new IdleGuests(
            guests.shared.locks, guests.vms.driver, guests.containers.driver, journal, tasks);
    job = new Enrolment(NODE1, resources, cluster(), Map::of, local, InstantSource.system());
    enable();
    assertThat(enrolled()).as("before interrupted operations are known").isEmpty();
    journal.register(PendingRestart.KIND, (_, _) -> Outcome.RETRY);
    journal.completeDetection();
    CountDownLatch end = new CountDownLatch(1);
    Upid task = tasks.start("qmreboot", "100", UserId.ROOT, _ -> end.await());
    assertThat(enrolled()).isEmpty();
    PendingRestart.begin(journal, ID, Instant.now()).close();
    end.countDown();
    await().until(() -> !tasks.isRunning(task));
    assertThat(enrolled()).isEmpty();
    PendingRestart.cancel(journal, ID);
    assertThat(enrolled()).containsExactly("vm:100 stopped");
    assertThat(guests.shared.locks.holder(ID)).isEmpty();
  }

  @Test
  void aResourceThatIsRemovedInAnyWayStaysRemoved() throws Exception {
    manage("101");
    guest(102, "");
    enable();
    assertThat(enrolled()).hasSize(3);
    call(Verb.DELETE, RESOURCES + "/101", Map.of());
    call(Verb.POST, DEFAULT + "/102", Map.of("action", "exclude"));
    assertThat(enrolled()).containsExactly("vm:100 stopped");
    write(HaFiles.RESOURCES, "");
    assertThat(enrolled()).isEmpty();
    call(Verb.POST, DEFAULT + "/100", Map.of("action", "include"));
    assertThat(enrolled()).containsExactly("vm:100 stopped");
  }

  @Test
  void anInterruptedEnrolmentIsCompleted() throws Exception {
    guest(101, "");
    write(DefaultsFile.PATH, "guest: 100\n\tstate pending\n\nguest: 101\n\tstate pending\n");
    write(HaFiles.RESOURCES, "vm: 101\n");
    enable();
    assertThat(enrolled()).hasSize(2);
    assertThat(directory.resolve(DefaultsFile.PATH)).content().doesNotContain("pending");
  }

  @Test
  void anOptOutEndsWithItsGuest() throws Exception {
    guest(101, "");
    enable();
    call(Verb.POST, DEFAULT + "/100", Map.of("action", "exclude"));
    call(Verb.POST, DEFAULT + "/101", Map.of("action", "exclude"));
    new HaGuestRules(GuestType.VM, commands).destroyed(ID);
    Files.delete(directory.resolve("nodes/node1/qemu-server/101.conf"));
    assertThat(enrolled()).containsExactly("vm:100 stopped");
    guest(101, "");
    assertThat(enrolled()).hasSize(2);
  }

  @Test
  void clientsDestroyConvertAndAddGuestsAsIfTheyWereNotEnrolled() throws Exception {
    HaGuestRules rules = new HaGuestRules(GuestType.VM, commands);
    enable();
    assertThat(enrolled()).hasSize(1);
    rules.requireMayDestroy(ID, false);
    rules.leave(ID, false, Progress.SILENT);
    assertThat(states()).isEmpty();
    assertThat(enrolled()).as("after a destroy that failed").hasSize(1);
    guest(100, "template: 1");
    assertThat(enrolled()).isEmpty();
    guest(100, "");
    assertThat(enrolled()).hasSize(1);
    call(Verb.POST, RESOURCES, Map.of("sid", "100"));
    assertThat(states()).containsExactly("vm:100 started");
    assertThatThrownBy(() -> rules.requireMayDestroy(ID, false)).hasMessageContaining("--purge");
  }

  @Property(tries = 200)
  void anInvalidValueExcludesOnlyItsOwnScope(@ForAll String text) {
    DefaultsFile file =
        DefaultsFile.parse("scope: cluster\n\tenable 1\n\nscope: pool/a\n\tenable x" + text);
    assertThat(file.covers(Optional.of("b"))).isTrue();
    assertThat(file.covers(Optional.of("a"))).isFalse();
  }

  private void lrm(Instant alive) throws IOException {
    resources
        .files()
        .write(
            NODE1,
            new LrmStatus(
                    LrmState.WAIT_FOR_AGENT_LOCK,
                    LrmMode.ACTIVE,
                    alive.getEpochSecond(),
                    Map.of(),
                    Map.of())
                .byQuorate()
                .withContainers());
  }

  private void guest(int vmid, String line) throws IOException {
    write("nodes/node1/qemu-server/" + vmid + ".conf", "memory: 96\n" + line + "\n");
  }

  private void enable() {
    call(Verb.POST, DEFAULT, Map.of("action", "enable"));
  }

  private String listing() {
    return String.valueOf(call(Verb.GET, DEFAULT, Map.of()));
  }

  /** The resources after the job has seen a change. */
  private List<String> enrolled() throws Exception {
    job.changed("");
    job.run();
    job.run();
    return states();
  }

  private List<String> states() throws IOException {
    return resources.list(Optional.empty()).stream()
        .map(row -> row.sid() + " " + row.state())
        .toList();
  }
}
