package org.quorate.api.qemu;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.AnyCalls;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.LateStops;
import org.quorate.api.MethodTable;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.BackupOptions;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.datastore.Datastore;
import org.quorate.guest.Guards;
import org.quorate.guest.firewall.GuestConnections;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.manage.commands.HaGoal;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.ha.status.RequestedState;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.StorageId;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Seeds;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.StartGate;
import org.quorate.vm.files.VmConfigStore;

/** Tests stopped guests through the API; tasks run synchronously. */
class QemuMethodsTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final String GUESTS = "/nodes/node1/qemu";

  @TempDir Path dir;
  private MethodTable table;
  private GuestModulesWiring guests;
  private HaRequests ha;
  private final Set<ServiceId> managed = new HashSet<>();
  private boolean leftAlone;
  private boolean forgetful;
  private boolean unguarded;
  private volatile boolean startsRefused;
  private final Set<ServiceId> answeredFor = new HashSet<>();
  private final List<String> requests = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private final Tasks tasks = new TasksAtOnce(NODE, log);

  private final Set<NodeName> online = new HashSet<>(Set.of(NODE));

  /** A cluster with node2, which answers no calls. */
  private final class TwoNodeCluster implements ClusterPeers {
    @Override
    public boolean quorate() {
      return true;
    }

    @Override
    public Set<NodeName> online() {
      return online;
    }

    @Override
    public Set<NodeName> nodes() {
      return Set.of(NODE, NODE2);
    }

    @Override
    public Optional<String> address(NodeName node) {
      return Optional.empty();
    }

    @Override
    public TargetNode target(NodeName node) {
      throw new Refused("node '" + node + "' does not answer");
    }
  }

  @BeforeEach
  void aNode() throws IOException {
    Assumptions.assumeTrue(
        Files.isExecutable(Path.of("/usr/bin/qemu-system-x86_64")), "qemu-system-x86 is missing");
    Files.createDirectories(dir.resolve("pve"));
    Path cfg = dir.resolve("pve/storage.cfg");
    Files.writeString(cfg, "dir: local\n\tpath " + dir.resolve("store") + "\n\tcontent images\n");
    GuestSettings settings = GuestSettings.of(NODE, dir.resolve("pve"), dir.resolve("run"));
    guests =
        new GuestModulesWiring(
            settings,
            new VmConfigStore(settings.nodes(), settings.node()),
            new Storages(cfg, NODE),
            new TwoNodeCluster(),
            Quorum.of(new TwoNodeCluster()::quorate),
            settings.openJournal(),
            new Guards(
                (_, _) -> {
                  if (startsRefused) {
                    throw new Refused("no start");
                  }
                },
                StartGate.OPEN,
                GuestFirewall.NONE),
            GuestConnections.NONE);
    ha =
        new HaRequests() {
          @Override
          public boolean managed(ServiceId sid) {
            return managed.contains(sid);
          }

          @Override
          public boolean steered(ServiceId sid) {
            return managed(sid) && !leftAlone;
          }

          @Override
          public void manage(ServiceId sid, boolean started) {
            managed.add(sid);
            requests.add(sid + " managed" + (started ? ", started" : ""));
          }

          @Override
          public List<String> forget(ServiceId sid) {
            if (forgetful) {
              throw ApiException.failed(Message.verbatim("cluster not ready - no quorum?"));
            }
            return managed.remove(sid) ? List.of("HA's resources") : List.of();
          }

          @Override
          public List<ServiceId> move(ServiceId sid, NodeName target) {
            requests.add(sid + " to " + target);
            return List.of(ServiceId.parse("vm:101"));
          }

          @Override
          public void stop(ServiceId sid, int timeoutSeconds) {
            requests.add(sid + " STOPPED within " + timeoutSeconds);
          }

          @Override
          public Optional<Message> obstacle(ServiceId sid) {
            return managed(sid) && leftAlone && !unguarded
                ? Optional.of(Message.verbatim("nobody was told"))
                : Optional.empty();
          }

          @Override
          public void await(ServiceId sid, HaGoal goal, Progress log) {
            // No HA manager runs here.
          }

          @Override
          public void request(ServiceId sid, RequestedState state) {
            requests.add(sid + " " + state);
          }
        };
    table =
        new MethodTable(
            List.of(new VmMethodsWiring(guests, ha, answeredFor::contains, () -> "", traces())));
  }

  private GuestRegistrations traces() {
    return new GuestRegistrations(
        new Tree(dir.resolve("pve"), Tree.LIMIT), (file, edit) -> edit.call());
  }

  private @Nullable Object call(Verb verb, String path, Map<String, String> parameters) {
    return table.answer(verb, path, parameters, tasks);
  }

  private void create(Map<String, String> options) {
    Map<String, String> all = new HashMap<>(options);
    all.put("vmid", "100");
    assertThat(call(Verb.POST, GUESTS, all)).asString().contains(":qmcreate:100:root@pam:");
    assertThat(log).last().isEqualTo("TASK OK");
  }

  @SuppressWarnings("unchecked")
  private Map<String, Object> map(String path) {
    return (Map<String, Object>) Objects.requireNonNull(call(Verb.GET, path, Map.of()));
  }

  @Test
  void aGuestIsCreatedChangedLookedAtAndDestroyed() {
    create(
        Map.of(
            "name",
            "web",
            "memory",
            "64",
            "cores",
            "2",
            "onboot",
            "true",
            "virtio0",
            "local:0.01",
            "net0",
            "virtio,bridge=vmbr0",
            "description",
            "my notes"));
    Map<String, Object> config = map(GUESTS + "/100/config");
    assertThat(config)
        .containsEntry("cores", 2L)
        .containsEntry("onboot", 1L)
        .containsEntry("memory", "64")
        .containsEntry("description", "my notes\n")
        .containsEntry("virtio0", "local:100/vm-100-disk-0.raw,size=11M")
        .containsKey("digest");
    assertThat(String.valueOf(config.get("net0")))
        .matches("virtio=BC:24:11(:[0-9A-F]{2}){3},bridge=vmbr0");

    assertThat(
            call(
                Verb.PUT,
                GUESTS + "/100/config",
                Map.of("cores", "3", "delete", "onboot", "digest", (String) config.get("digest"))))
        .isNull();
    assertThat(map(GUESTS + "/100/config")).containsEntry("cores", 3L).doesNotContainKey("onboot");
    assertThat(map(GUESTS + "/100/status/current"))
        .containsEntry("status", "stopped")
        .containsEntry("qmpstatus", "stopped")
        .containsEntry("vmid", 100)
        .containsEntry("maxmem", 64L << 20)
        .containsEntry("ha", Map.of("managed", 0));
    assertThat(call(Verb.GET, GUESTS, Map.of()))
        .asInstanceOf(InstanceOfAssertFactories.LIST)
        .hasSize(1);

    assertThat(call(Verb.DELETE, GUESTS + "/100", Map.of())).asString().contains(":qmdestroy:");
    assertThat(call(Verb.GET, GUESTS, Map.of())).isEqualTo(List.of());
  }

  @Test
  void newGuestsBelongToTheirPool() throws IOException {
    Path users = dir.resolve("pve/user.cfg");
    Files.writeString(users, "pool:web:::shared:\npool:old::101:\n");
    create(Map.of("pool", "web"));
    call(Verb.POST, GUESTS + "/100/clone", Map.of("newid", "101", "pool", "web"));
    assertThat(users).hasContent("pool:web::100,101:shared:\npool:old::::\n");
    assertThatThrownBy(() -> call(Verb.POST, GUESTS, Map.of("vmid", "102", "pool", "nosuch")))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.errors()).containsOnlyKeys("pool"));
  }

  @Test
  void aNewGuestIsManagedWhenAsked() {
    create(Map.of("ha-managed", "1", "start", "1"));
    assertThat(requests).containsExactly("vm:100 managed, started");
    assertThat(log).anyMatch(line -> line.contains("under HA management"));
  }

  /** Off or empty is the default and is accepted; any other value is refused with a reason. */
  @Test
  void whatHasNoMeaningHereSaysWhy() {
    create(Map.of("live-restore", "0"));
    assertThatThrownBy(
            () -> call(Verb.POST, GUESTS + "/100/status/start", Map.of("stateuri", "tcp:x")))
        .isInstanceOfSatisfying(
            ApiException.class,
            refused -> assertThat(refused.errors().get("stateuri")).contains("use 'migrate'"));
  }

  @Test
  void aDiskGrowsInATask() {
    create(Map.of("scsi0", "local:0.01"));
    assertThat(call(Verb.PUT, GUESTS + "/100/resize", Map.of("disk", "scsi0", "size", "+5M")))
        .asString()
        .contains(":resize:100:");
    assertThat(log).last().isEqualTo("TASK OK");
    assertThat(map(GUESTS + "/100/config").get("scsi0")).asString().endsWith("size=16M");
    assertThatThrownBy(
            () -> call(Verb.PUT, GUESTS + "/100/resize", Map.of("disk", "net0", "size", "-1G")))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.errors()).containsOnlyKeys("disk", "size"));
  }

  @Test
  void aGuestGoesBackToASnapshot() {
    create(Map.of("scsi0", "local:0.01,format=qcow2", "cores", "1"));
    String snapshots = GUESTS + "/100/snapshot";
    Map<String, String> first = Map.of("snapname", "first", "description", "early");
    assertThat(call(Verb.POST, snapshots, first)).asString().contains(":qmsnapshot:100:");
    call(Verb.PUT, GUESTS + "/100/config", Map.of("cores", "2"));
    assertThat(map(snapshots + "/first/config")).containsEntry("cores", 1L);
    assertThat(String.valueOf(call(Verb.GET, snapshots, Map.of())))
        .matches("(?s)\\[\\{name=first, .*snaptime=.*}, \\{name=current, .*parent=first.*}]")
        .contains("description=early");
    call(Verb.PUT, snapshots + "/first/config", Map.of("description", "before the update"));
    assertThat(String.valueOf(call(Verb.GET, snapshots, Map.of())))
        .contains("description=before the update");
    call(Verb.POST, snapshots + "/first/rollback", Map.of());
    assertThat(log).last().isEqualTo("TASK OK");
    assertThat(map(GUESTS + "/100/config")).containsEntry("cores", 1L);
    call(Verb.DELETE, snapshots + "/first", Map.of());
    assertThat(log).last().isEqualTo("TASK OK");
    // A stopped guest has no memory to save.
    call(Verb.POST, snapshots, Map.of("snapname", "second", "vmstate", "1"));
    assertThat(log).last().isEqualTo("TASK OK");
    assertThat(map(snapshots + "/second/config")).doesNotContainKey("vmstate");
  }

  @Test
  void aDiskChangesItsFormat() {
    create(Map.of("scsi0", "local:0.01"));
    Map<String, String> request =
        Map.of("disk", "scsi0", "storage", "local", "format", "qcow2", "delete", "1");
    assertThat(call(Verb.POST, GUESTS + "/100/move_disk", request)).asString().contains(":qmmove:");
    assertThat(log).last().isEqualTo("TASK OK");
    assertThat(map(GUESTS + "/100/config"))
        .containsEntry("scsi0", "local:100/vm-100-disk-1.qcow2,size=11M")
        .doesNotContainKey("unused0");
  }

  @Test
  void aTemplateIsCloned() {
    create(Map.of("scsi0", "local:0.01", "name", "web"));
    String feature = GUESTS + "/100/feature";
    for (String word : List.of("snapshot", "clone", "copy")) {
      assertThat(call(Verb.GET, feature, Map.of("feature", word)))
          .as(word)
          .isEqualTo(
              word.equals("copy")
                  ? Map.of("hasFeature", 1, "nodes", List.of("node1"))
                  : Map.of("hasFeature", 0, "nodes", List.of()));
    }
    assertThat(call(Verb.POST, GUESTS + "/100/template", Map.of())).asString().contains("qmtempl");
    assertThat(call(Verb.GET, feature, Map.of("feature", "clone")))
        .asString()
        .contains("hasFeature=1");
    String clone = GUESTS + "/100/clone";
    assertThat(call(Verb.POST, clone, Map.of("newid", "101", "name", "web2")))
        .asString()
        .contains(":qmclone:100:");
    assertThat(log).last().isEqualTo("TASK OK");
    assertThat(map(GUESTS + "/101/config"))
        .containsEntry("name", "web2")
        .containsEntry("scsi0", "local:100/base-100-disk-0.raw/101/vm-101-disk-0.qcow2,size=11M");
    assertThat(call(Verb.POST, clone, Map.of("newid", "102", "full", "1"))).isNotNull();
    assertThat(map(GUESTS + "/102/config"))
        .containsEntry("scsi0", "local:102/vm-102-disk-0.raw,size=11M");
    assertThatThrownBy(() -> call(Verb.POST, clone, Map.of("newid", "101")))
        .hasMessage("VM 101 already exists: choose another VMID");
    assertThatThrownBy(
            () -> call(Verb.POST, clone, Map.of("newid", "103", "full", "0", "storage", "local")))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.errors()).containsOnlyKeys("storage"));
  }

  @Test
  void whoWaitsForAChangeGetsNoTaskWhenItIsDone() {
    create(Map.of());
    String config = GUESTS + "/100/config";
    assertThat(call(Verb.POST, config, Map.of("cores", "2", "background_delay", "5"))).isNull();
    assertThat(call(Verb.POST, config, Map.of("cores", "3"))).asString().contains(":qmconfig:");
    assertThat(
            call(Verb.POST, config, Map.of("cores", "4", "digest", "0", "background_delay", "1")))
        .asString()
        .contains(":qmconfig:");
    assertThat(map(config)).containsEntry("cores", 3L);
  }

  @Test
  void wrongParametersAreNamedOneByOne() {
    assertThatThrownBy(() ->
            call(
                Verb.POST,
                GUESTS,
                Map.of("vmid", "100", "cores", "x", "net0", "vmbr0", "coers", "1")))
        .isInstanceOfSatisfying(
            ApiException.class,
            error -> {
              assertThat(error.status()).isEqualTo(400);
              assertThat(error.errors()).containsKeys("cores", "coers");
            });
    assertThatThrownBy(
            () -> call(Verb.POST, GUESTS, Map.of("vmid", "100", "net0", "vmbr0", "memory", "1")))
        .isInstanceOfSatisfying(
            ApiException.class,
            error -> assertThat(error.errors()).containsOnlyKeys("net0", "memory"));
    assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/100/agent/ping", Map.of("timeout", "31")))
        .isInstanceOfSatisfying(
            ApiException.class, error -> assertThat(error.errors()).containsOnlyKeys("timeout"));
    assertThatThrownBy(() -> call(Verb.PUT, GUESTS + "/100/config", Map.of()))
        .hasMessage("no options specified");
    assertThat(log).isEmpty();
  }

  @Test
  void whatIsNotThereIsSaidBeforeATaskStarts() {
    for (String action : List.of("start", "stop", "shutdown", "reset", "reboot")) {
      assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/100/status/" + action, Map.of()))
          .isInstanceOfSatisfying(
              ApiException.class, error -> assertThat(error.status()).isEqualTo(500))
          .hasMessage("VM 100 does not exist");
    }
    create(Map.of());
    assertThatThrownBy(() -> call(Verb.POST, GUESTS, Map.of("vmid", "100")))
        .hasMessage("VM 100 already exists on node 'node1'");
    assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/100/status/reset", Map.of()))
        .hasMessage("VM 100 is not running");
  }

  @Test
  void aManagedGuestsSwitchesOnlyTellHa() {
    create(Map.of("net0", "virtio,bridge=nobr9"));
    managed.add(ServiceId.parse("vm:100"));
    assertThat(call(Verb.POST, GUESTS + "/100/status/start", Map.of()))
        .asString()
        .contains(":hastart:100:");
    assertThat(call(Verb.POST, GUESTS + "/100/status/stop", Map.of()))
        .asString()
        .contains(":hastop:100:");
    call(Verb.POST, GUESTS + "/100/status/start", Map.of("timeout", "30"));
    call(Verb.POST, GUESTS + "/100/status/stop", Map.of("timeout", "30"));
    call(Verb.POST, GUESTS + "/100/status/shutdown", Map.of());
    call(Verb.POST, GUESTS + "/100/status/shutdown", Map.of("timeout", "600"));
    assertThat(requests)
        .containsExactly(
            "vm:100 STARTED",
            "vm:100 STOPPED within 0",
            "vm:100 STARTED",
            "vm:100 STOPPED within 0",
            "vm:100 STOPPED within 60",
            "vm:100 STOPPED within 600");

    assertThat(call(Verb.POST, GUESTS + "/100/status/start", Map.of("ha", "1", "skiplock", "1")))
        .asString()
        .contains(":qmstart:100:");
    assertThat(log).last().isEqualTo("TASK ERROR: bridge 'nobr9' does not exist on this node");
    assertThatThrownBy(
            () -> call(Verb.POST, GUESTS + "/100/status/start", Map.of("machine", "q35")))
        .hasMessageContaining(
            "VM 100 is managed by HA, which starts it with its configured options");
    assertThatThrownBy(
            () -> call(Verb.POST, GUESTS + "/100/status/start", Map.of("recovered", "1")))
        .as("nobody else has the proof")
        .isInstanceOfSatisfying(
            ApiException.class, refused -> assertThat(refused.errors()).containsKey("recovered"));
    assertThatThrownBy(() -> call(Verb.DELETE, GUESTS + "/100", Map.of()))
        .hasMessageContaining("is managed by HA");
  }

  /** The missing bridge shows that the driver was asked, and spares the test a QEMU. */
  @ParameterizedTest
  @ValueSource(strings = {"create", "restore", "rollback"})
  void aStartAfterAnotherOperationFollowsTheRulesOfHa(String operation) throws Exception {
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "dir: local\n\tpath " + dir.resolve("store") + "\n\tcontent images,backup\n");
    String net = "virtio,bridge=nobr9";
    create(Map.of("net0", net));
    Runnable start =
        switch (operation) {
          case "create" ->
              () -> {
                assertThat(dir.resolve("pve/nodes/node1/qemu-server/100.conf").toFile().delete())
                    .isTrue();
                call(Verb.POST, GUESTS, Map.of("vmid", "100", "net0", net, "start", "1"));
              };
          case "restore" -> {
            BackupOptions options = new BackupOptions(new StorageId("local"), "", 0);
            LocalDateTime time = LocalDateTime.of(2026, 1, 2, 3, 4);
            String archive =
                guests
                    .backups
                    .backups
                    .take(new VmId(100), options, time, Progress.SILENT)
                    .toString();
            yield () ->
                call(
                    Verb.POST,
                    GUESTS,
                    Map.of("vmid", "100", "archive", archive, "force", "1", "start", "1"));
          }
          default -> {
            call(Verb.POST, GUESTS + "/100/snapshot", Map.of("snapname", "one"));
            yield () ->
                call(Verb.POST, GUESTS + "/100/snapshot/one/rollback", Map.of("start", "1"));
          }
        };
    assertFollowsTheRulesOfHa(start, "TASK ERROR: bridge 'nobr9' does not exist on this node");
  }

  @Test
  void aStartFromSavedMemoryFollowsTheRulesOfHa() {
    String vm = GUESTS + "/100";
    try {
      create(
          Map.of(
              "memory", "16", "kvm", "0", "vga", "none", "vmstatestorage", "local", "start", "1"));
      call(Verb.POST, vm + "/snapshot", Map.of("snapname", "one", "vmstate", "1"));
      call(Verb.POST, vm + "/snapshot/one/rollback", Map.of());
      assertThat(map(vm + "/status/current")).as("%s", log).containsEntry("status", "running");

      managed.add(ServiceId.parse("vm:100"));
      leftAlone = true;
      call(Verb.POST, vm + "/snapshot/one/rollback", Map.of());
      assertThat(log).last().isEqualTo("TASK ERROR: cannot start VM 100: nobody was told");
      assertThat(map(vm + "/status/current")).containsEntry("status", "running");

      leftAlone = false;
      call(Verb.POST, vm + "/snapshot/one/rollback", Map.of());
      assertThat(requests).containsExactly("vm:100 STARTED");
      assertThat(map(vm + "/status/current")).containsEntry("status", "stopped");

      log.clear();
      call(Verb.POST, vm + "/status/start", Map.of("ha", "1"));
      assertThat(log).anyMatch(line -> line.startsWith("loading the VM state")).endsWith("TASK OK");

      call(Verb.POST, vm + "/status/suspend", Map.of("todisk", "1"));
      requests.clear();
      assertFollowsTheRulesOfHa(() -> call(Verb.POST, vm + "/status/resume", Map.of()), "TASK OK");
      assertThat(map(vm + "/status/current")).containsEntry("status", "running");
    } finally {
      call(Verb.POST, vm + "/status/stop", Map.of("ha", "1", "skiplock", "1"));
    }
  }

  /** Starts VM 100 under HA, under disarmed HA, and without HA. */
  private void assertFollowsTheRulesOfHa(Runnable start, String resultWithoutHa) {
    managed.add(ServiceId.parse("vm:100"));
    start.run();
    assertThat(log).last().isEqualTo("TASK OK");
    assertThat(requests).containsExactly("vm:100 STARTED");

    leftAlone = true;
    start.run();
    assertThat(log).last().isEqualTo("TASK ERROR: cannot start VM 100: nobody was told");

    managed.clear();
    start.run();
    assertThat(log).last().isEqualTo(resultWithoutHa);
    assertThat(requests).hasSize(1);
  }

  @Test
  void aStartOrDestructionWaitsForAStopThatWasAccepted() {
    Tasks late = new LateStops(new TasksAtOnce(NODE, log));
    create(Map.of("memory", "16", "kvm", "0"));
    call(Verb.POST, GUESTS + "/100/status/start", Map.of());
    try {
      table.answer(Verb.POST, GUESTS + "/100/status/stop", Map.of(), late);
      table.answer(Verb.POST, GUESTS + "/100/status/start", Map.of(), late);
      assertThat(map(GUESTS + "/100/status/current")).containsEntry("status", "running");

      table.answer(Verb.POST, GUESTS + "/100/status/stop", Map.of(), late);
      table.answer(Verb.DELETE, GUESTS + "/100", Map.of(), late);
      assertThat(log).last().isEqualTo("TASK OK");
    } catch (Throwable failure) {
      call(Verb.POST, GUESTS + "/100/status/stop", Map.of());
      throw failure;
    }
  }

  @Test
  void requestsForAManagedGuestReachHaAfterAStopThatWasAccepted() {
    Tasks late = new LateStops(new TasksAtOnce(NODE, log));
    create(Map.of());
    managed.add(ServiceId.parse("vm:100"));

    table.answer(Verb.POST, GUESTS + "/100/status/stop", Map.of(), late);
    table.answer(Verb.POST, GUESTS + "/100/status/start", Map.of(), late);
    table.answer(Verb.POST, GUESTS + "/100/status/stop", Map.of(), late);
    table.answer(Verb.DELETE, GUESTS + "/100", Map.of("purge", "1"), late);

    assertThat(requests)
        .startsWith("vm:100 STOPPED within 0", "vm:100 STARTED", "vm:100 STOPPED within 0");
  }

  @Test
  void aDestroyedGuestIsPurgedFromWhateverNamesIt() throws IOException {
    create(Map.of("virtio0", "local:0.01"));
    ServiceId sid = ServiceId.parse("vm:100");
    managed.add(sid);
    Path pve = dir.resolve("pve");
    Files.createDirectories(pve.resolve("firewall"));
    Files.writeString(pve.resolve("firewall/100.fw"), "[OPTIONS]\nenable: 1\n");
    Files.writeString(
        pve.resolve("user.cfg"),
        "user:a@pve:1:0::::::\npool:web:for all:100,101:local:\n"
            + "acl:1:/vms/100:a@pve:PVEVMUser:\nacl:1:/vms/1000:a@pve:PVEVMUser:\n");
    Files.writeString(
        pve.resolve("jobs.cfg"),
        "vzdump: all\n\tall 1\n\texclude 100\n\nvzdump: it\n\tvmid 100\n\n"
            + "vzdump: two\n\tvmid 100,1001\n");
    Files.writeString(
        pve.resolve("replication.cfg"),
        "local: 100-0\n\ttarget node2\n\nlocal: 1001-0\n\ttarget node2\n");
    assertThatThrownBy(() -> call(Verb.DELETE, GUESTS + "/100", Map.of()))
        .hasMessage(
            "VM 100 is managed by HA: remove it with 'ha-manager remove vm:100', or destroy it"
                + " with --purge");

    forgetful = true;
    call(Verb.DELETE, GUESTS + "/100", Map.of("purge", "1"));
    assertThat(log).last().isEqualTo("TASK ERROR: cluster not ready - no quorum?");
    assertThat(dir.resolve("store/images/100/vm-100-disk-0.raw")).exists();

    forgetful = false;
    log.clear();
    call(Verb.DELETE, GUESTS + "/100", Map.of("purge", "1", "destroy-unreferenced-disks", "1"));
    assertThat(log)
        .contains(
            "removed VM 100 from HA's resources",
            "removed VM 100 from user.cfg",
            "removed VM 100 from jobs.cfg",
            "removed VM 100 from replication.cfg",
            "removed firewall/100.fw",
            "TASK OK")
        .noneMatch(line -> line.startsWith("WARN"));
    assertThat(managed).isEmpty();
    assertThat(pve.resolve("firewall/100.fw")).doesNotExist();
    assertThat(Files.readString(pve.resolve("user.cfg")))
        .isEqualTo(
            "user:a@pve:1:0::::::\npool:web:for all:101:local:\n"
                + "acl:1:/vms/1000:a@pve:PVEVMUser:\n");
    assertThat(Files.readString(pve.resolve("jobs.cfg")))
        .isEqualTo("vzdump: all\n\tall 1\n\nvzdump: two\n\tvmid 1001\n");
    assertThat(Files.readString(pve.resolve("replication.cfg")))
        .isEqualTo("local: 1001-0\n\ttarget node2\n");
    assertThat(dir.resolve("store/images/100")).doesNotExist();
  }

  @Test
  void noGuestIsPutOnAnOfflineNode() {
    create(Map.of());
    String refusal = "node 'node2' is not online: see 'pvecm status'";
    String migrate = GUESTS + "/100/migrate";
    assertThatThrownBy(() -> call(Verb.POST, migrate, Map.of("target", "node2")))
        .hasMessage(refusal);
    assertThatThrownBy(() -> call(Verb.POST, migrate, Map.of("target", "node9")))
        .hasMessage("no such cluster node 'node9': see 'pvecm nodes'");
    assertThatThrownBy(() -> call(Verb.POST, migrate, Map.of("target", "node1")))
        .hasMessage("VM 100 is already on node 'node1'");
    assertThat(map(migrate))
        .containsEntry("allowed_nodes", List.of())
        .containsEntry(
            "not_allowed_nodes",
            Map.of(
                "node2",
                Map.of(
                    "reasons",
                    List.of(refusal),
                    "reasons-coded",
                    List.of(
                        Map.of(
                            "code",
                            "migration.target-offline",
                            "args",
                            Map.of("target", "node2"),
                            "text",
                            refusal)))));
    assertThatThrownBy(
            () -> call(Verb.POST, GUESTS + "/100/clone", Map.of("newid", "101", "target", "node2")))
        .isInstanceOfSatisfying(
            ApiException.class,
            refused -> assertThat(refused.errors().get("target")).contains("is not online"));
    assertThat(dir.resolve("pve/nodes/node2")).doesNotExist();
  }

  @Test
  void aManagedGuestIsMovedByHa() {
    online.add(NODE2);
    create(Map.of());
    managed.add(ServiceId.parse("vm:100"));
    assertThat(call(Verb.POST, GUESTS + "/100/migrate", Map.of("target", "node2")))
        .asString()
        .contains(":hamigrate:100:");
    assertThat(requests).containsExactly("vm:100 to node2");
    assertThat(log)
        .contains("vm:101 is also migrated, because of a positive affinity rule")
        .endsWith("TASK OK");
    requests.clear();
    call(
        Verb.POST,
        GUESTS + "/100/migrate",
        Map.of("target", "node2", "bwlimit", "9", "compressed", "0", "with-conntrack-state", "1"));
    assertThat(
            log.stream()
                .filter(line -> line.contains("has no effect"))
                .map(line -> line.split("'", -1)[1]))
        .containsExactly("bwlimit");
    assertThat(log).endsWith("TASK OK");

    call(Verb.POST, GUESTS + "/100/migrate", Map.of("target", "node2", "ha", "1"));
    assertThat(requests).hasSize(1);
    assertThat(log).anyMatch(line -> line.equals("migrated VM 100 to node 'node2'"));
  }

  @Test
  void whileHaIsDisarmedWithIgnoreItsGuestsAreTheAdministrators() {
    online.add(NODE2);
    create(Map.of("net0", "virtio,bridge=nobr9"));
    managed.add(ServiceId.parse("vm:100"));
    leftAlone = true;
    assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/100/status/start", Map.of()))
        .hasMessage("cannot start VM 100: nobody was told");
    unguarded = true;
    assertThat(call(Verb.POST, GUESTS + "/100/status/start", Map.of()))
        .asString()
        .contains(":qmstart:100:");
    assertThatThrownBy(() -> call(Verb.DELETE, GUESTS + "/100", Map.of()))
        .as("it is still a resource of HA")
        .hasMessageContaining("is managed by HA");
    assertThat(call(Verb.POST, GUESTS + "/100/migrate", Map.of("target", "node2")))
        .asString()
        .contains(":qmigrate:100:");
    assertThat(requests).isEmpty();
  }

  @Test
  void anUnusedDiskThatTheTargetCannotReachKeepsItsGuestHere() throws IOException {
    online.add(NODE2);
    Path cfg = dir.resolve("pve/storage.cfg");
    Files.writeString(
        cfg, "dir: pool\n\tpath " + dir.resolve("pool") + "\n\tshared 1\n\tnodes node1\n");
    create(Map.of());
    Path config = dir.resolve("pve/nodes/node1/qemu-server/100.conf");
    Files.writeString(config, Files.readString(config) + "unused0: pool:100/vm-100-disk-7.raw\n");
    var unused = call(Verb.POST, GUESTS + "/100/migrate", Map.of("target", "node2"));
    assertThat(log).last().isEqualTo("TASK ERROR: storage 'pool' is not available on node 'node2'");
  }

  @Test
  void whatKeepsAGuestHereIsSaid() {
    online.add(NODE2);
    create(Map.of("virtio0", "local:0.01"));
    Map<String, Object> answer = map(GUESTS + "/100/migrate");
    assertThat(answer)
        .containsEntry("running", 0)
        .containsEntry("local_resources", List.of())
        .containsEntry("allowed_nodes", List.of());
    assertThat(answer.get("local_disks")).asString().contains("local:100/vm-100-disk-0.raw");
    Map<String, String> there = Map.of("target", "node2", "online", "1");
    assertThat(call(Verb.POST, GUESTS + "/100/migrate", there)).asString().contains(":qmigrate:");
    assertThat(log).last().isEqualTo("TASK ERROR: node 'node2' does not answer");
    Map<String, String> plain = Map.of("target", "node2", "migration_type", "insecure");
    assertThat(call(Verb.POST, GUESTS + "/100/migrate", plain)).asString().contains(":qmigrate:");
    MethodTable forAll =
        new MethodTable(
            List.of(new VmMethodsWiring(guests, ha, answeredFor::contains, () -> "", traces())),
            user -> Optional.of((path, privilege) -> true));
    Caller other = new Caller(UserId.parse("ops@pve"), "127.0.0.1", null, null, false);
    var migrate = forAll.find(Verb.POST, GUESTS + "/100/migrate");
    assertThatThrownBy(() -> forAll.answer(migrate, other, plain, tasks))
        .isInstanceOfSatisfying(
            ApiException.class, error -> assertThat(error.errors()).containsKey("migration_type"));
  }

  /** The request of a migration's source node. */
  private static final Map<String, String> ARRIVAL =
      Map.of(
          "id", "0123456789abcdef",
          "source", "node2",
          "machine", "pc-i440fx-7.2",
          "kvm", "0",
          "memory", "65536");

  @Test
  void onlyRootAndOtherNodesMaySendAGuestHere() {
    assertThat(
            new MigrationTargetMethods(guestless().migration.liveMigration, vmid -> true).methods())
        .hasSize(11)
        .allMatch(method -> method.permission() instanceof Permission.RootOnly);
    create(Map.of());
    assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/101/incoming", ARRIVAL))
        .hasMessage("VM 101 is not on node 'node2'");
    Map<String, String> own = new HashMap<>(ARRIVAL);
    own.put("source", "node1");
    assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/100/incoming", own))
        .hasMessage("VM 100 is not being migrated from 'node1'");
    Map<String, String> crooked = new HashMap<>(ARRIVAL);
    crooked.put("machine", "pc,accel=kvm");
    assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/101/incoming", crooked))
        .isInstanceOfSatisfying(
            ApiException.class, error -> assertThat(error.status()).isEqualTo(400));
    Map<String, String> id = Map.of("id", "0123456789abcdef");
    assertThat(call(Verb.POST, GUESTS + "/101/incoming/resume", id))
        .isEqualTo(Map.of("state", "nothing"));
    assertThat(call(Verb.DELETE, GUESTS + "/101/incoming", id)).isEqualTo(Map.of("gone", 1));
    assertThat(call(Verb.DELETE, GUESTS + "/100/incoming", id)).isEqualTo(Map.of("gone", 0));
    assertThatThrownBy(() -> call(Verb.PUT, GUESTS + "/101/incoming", id))
        .hasMessage("no such migration");
  }

  @Test
  void aManagedGuestComesOnlyWhereTheHaManagerAnswersForIt() {
    ServiceId sid = new ServiceId("vm", "101");
    managed.add(sid);
    assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/101/incoming", ARRIVAL))
        .hasMessageContaining("quorate-ha on this node is not ready to manage vm:101")
        .isInstanceOfSatisfying(
            ApiException.class,
            error -> assertThat(error.status()).isEqualTo(MigrationTargetMethods.NOT_YET));
    answeredFor.add(sid);
    assertThatThrownBy(() -> call(Verb.POST, GUESTS + "/101/incoming", ARRIVAL))
        .hasMessage("VM 101 is not on node 'node2'");
  }

  @Test
  void aTargetWaitsForItsLrmOnlyUntilThatIsReady() throws Exception {
    AtomicInteger polls = new AtomicInteger();
    MigrationTargetMethods.Protection late = _ -> polls.incrementAndGet() >= 3;
    late.await(new VmId(101));
    assertThat(polls).hasValue(3);
  }

  @Test
  void everyMethodOfAGuestIsForwardedToItsNode() {
    assertThat(new VmMethodsWiring(guestless(), ha, sid -> true, () -> "", traces()).methods())
        .hasSizeGreaterThan(10)
        .allMatch(method -> method.target() == Target.NAMED_NODE);
  }

  private GuestModulesWiring guestless() {
    return GuestModulesWiring.unguarded(
        GuestSettings.of(NODE, dir, dir),
        new Storages(dir.resolve("storage.cfg"), NODE),
        ClusterPeers.ALONE,
        Quorum.of(() -> true));
  }

  @Test
  void noCallIsADefect() throws IOException {
    create(Map.of("name", "web"));
    assertThat(AnyCalls.defects(table, dir, Seeds.ofRun(), 2))
        .as(Seeds.replay(getClass()))
        .isEmpty();
  }

  @Test
  void aDestroyedGuestsIdIsNotFreeWhileItHasPermissions() throws IOException {
    create(Map.of());
    Files.writeString(dir.resolve("pve/user.cfg"), "acl:1:/vms/100:a@pve:PVEVMUser:\n");
    GuestRegistrations interrupted =
        new GuestRegistrations(
            new Tree(dir.resolve("pve"), Tree.LIMIT),
            (file, edit) -> {
              throw new InterruptedException();
            });
    new MethodTable(List.of(new VmMethodsWiring(guests, ha, _ -> true, () -> "", interrupted)))
        .answer(Verb.DELETE, GUESTS + "/100", Map.of(), tasks);
    assertThat(guests.vms.runtime.store.local()).hasSize(1);

    call(Verb.DELETE, GUESTS + "/100", Map.of());
    assertThat(guests.vms.runtime.store.local()).isEmpty();
    assertThat(dir.resolve("pve/user.cfg")).isEmptyFile();
  }

  @Test
  void aHeldVmHasNoTerminal() throws IOException {
    create(Map.of("serial0", "socket"));
    HoldRecords.below(dir.resolve("run")).begin(ServiceId.parse("vm:100"));
    assertThatThrownBy(() -> call(Verb.GET, GUESTS + "/100/quorate/sockets", Map.of()))
        .hasMessageStartingWith("VM 100 is held since");
  }

  @Test
  void aLiveRestoreStartsTheVmAndCanBeResumedOrAborted() throws Exception {
    create(Map.of("virtio0", "local:0.001"));
    Datastore.create(Files.createDirectory(dir.resolve("ds")));
    Files.writeString(
        dir.resolve("pve/storage.cfg"),
        "\ndatastore: ds\n\tpath " + dir.resolve("ds") + "\n",
        StandardOpenOption.APPEND);
    String backup =
        guests
            .backups
            .backups
            .take(
                new VmId(100),
                new BackupOptions(new StorageId("ds"), "", 0),
                LocalDateTime.of(2027, 1, 1, 0, 0),
                Progress.SILENT)
            .toString();
    call(
        Verb.POST,
        GUESTS,
        Map.of("vmid", "101", "archive", backup, "live-restore", "1", "ha-managed", "1"));
    assertThat(log).contains("the live restore has finished").last().isEqualTo("TASK OK");
    assertThat(requests).contains("vm:101 managed, started");

    startsRefused = true;
    String restore = GUESTS + "/100/quorate/live-restore";
    for (Verb verb : List.of(Verb.POST, Verb.DELETE)) {
      call(
          Verb.POST,
          GUESTS,
          Map.of("vmid", "100", "archive", backup, "live-restore", "1", "force", "1"));
      assertThat(log).last().asString().contains("no start");
      assertThat(map(restore)).containsEntry("state", "copying").containsEntry("archive", backup);
      assertThat(map(GUESTS + "/100/config")).containsKey("restoring");
      call(verb, restore, Map.of());
      assertThat(log).last().isEqualTo("TASK OK");
      assertThat(map(restore)).containsEntry("state", "none");
      assertThat(map(GUESTS + "/100/config"))
          .containsKey(verb == Verb.POST ? "virtio0" : "unused1");
    }
  }
}
