package org.quorate.api.lxc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.lxc.ContainerNode.ADMIN;
import static org.quorate.api.lxc.ContainerNode.AUDITOR;
import static org.quorate.api.lxc.ContainerNode.ROOT;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.AnyCalls;
import org.quorate.api.LateStops;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.BackupOwner;
import org.quorate.testing.Seeds;
import org.quorate.tree.identity.GuestIdentities;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The methods' answers and refusals for containers that do not run. */
class ContainerMethodsTest {
  private static final String CONFIG =
"""
#notes
hostname: web
memory: 64
parent: old
rootfs: local:100/vm-100-disk-0.raw,size=1G
swap: 32
unprivileged: 1
lxc.cap.drop:
lxc.environment.runtime: A=b c
lxc.cap.drop = mknod

[pve:pending]
delete: swap
tty: 1

[old]
#first
memory: 32
rootfs: local:100/vm-100-disk-0.raw,size=1G
snaptime: 1700000000
unprivileged: 1
""";

  @TempDir Path directory;
  private ContainerNode node;

  @BeforeEach
  void aNodeWithAContainer() throws IOException {
    node = new ContainerNode(directory);
    node.write(100, CONFIG);
  }

  private static JsonNode json(String text) {
    return JsonMapper.shared().readTree(text.replace('\'', '"'));
  }

  @Test
  void theListShowsWhatTheCallerMayAudit() {
    node.write(101, "hostname: other\nlock: backup\n");
    JsonNode rows = node.get("");
    assertThat(rows.findValuesAsString("name")).containsExactly("web", "other");
    assertThat(rows.get(0).toString())
        .contains(
            "\"vmid\":100",
            "\"status\":\"stopped\"",
            "\"type\":\"lxc\"",
            "\"maxmem\":67108864",
            "\"maxswap\":33554432",
            "\"maxdisk\":1073741824")
        .doesNotContain("qmpstatus");
    assertThat(rows.get(1).path("lock").asString()).isEqualTo("backup");
    assertThat(node.call(AUDITOR, "GET").toString()).contains("web").doesNotContain("other");
    assertThat(node.get("/100/status/current").path("ha")).hasToString("{\"managed\":0}");
  }

  @Test
  void theConfigurationHasNumbersRawLinesAndPendingChanges() {
    JsonNode config = node.get("/100/config");
    assertThat(config.path("memory").isNumber()).isTrue();
    assertThat(config.path("lxc"))
        .isEqualTo(json("[['lxc.cap.drop',''],['lxc.cap.drop','mknod']]"));
    assertThat(config.path("env").asString()).isEqualTo("A=b c");
    assertThat(config.propertyNames())
        .contains("tty", "description", "digest")
        .doesNotContain("swap");
    assertThat(node.get("/100/config", "current=1").propertyNames())
        .contains("swap")
        .doesNotContain("tty");
    assertThat(node.get("/100/pending").toString())
        .contains(
            "{\"key\":\"swap\",\"value\":32,\"delete\":1}", "{\"key\":\"tty\",\"pending\":1}");
  }

  @Test
  void aSnapshotHasItsOwnOptionsAndTheFilesDigest() {
    JsonNode saved = node.get("/100/config", "snapshot=old");
    assertThat(saved.path("memory").asInt()).isEqualTo(32);
    assertThat(saved.path("description").asString()).isEqualTo("first\n");
    assertThat(saved.has("lxc")).isFalse();
    assertThat(saved.path("digest")).isEqualTo(node.get("/100/config").path("digest"));
    assertThat(node.refusal(ROOT, "GET /100/config", "snapshot=none")).contains("does not exist");
    assertThat(node.get("/100/snapshot/old/config")).isEqualTo(saved);
    assertThat(node.get("/100/snapshot").findValuesAsString("name"))
        .containsExactly("old", "current");
  }

  @Test
  void aChangeTakesVariablesSeparatedByNulAndEmptyFeatures() {
    assertThat(node.call(ADMIN, "PUT /100/config", "env=A=1 2\0B=3,4", "features=", "cpulimit=0.5"))
        .isNull();
    assertThat(node.get("/100/config").path("env").asString()).isEqualTo("A=1 2\0B=3,4");
    assertThat(node.file(100))
        .content()
        .contains("lxc.environment.runtime: B=3,4", "cpulimit: 0.5", "lxc.cap.drop = mknod")
        .doesNotContain("features");
  }

  @Test
  void aRefusedChangeNamesItsCauseAndWritesNothing() {
    assertThat(node.refusal(ROOT, "PUT /100/config", "hostname=a b", "net0=bridge=vmbr0"))
        .startsWith("400")
        .contains("hostname", "net0=property 'name' is missing");
    assertThat(node.refusal(ROOT, "PUT /100/config", "lxc.hook.pre-start=/bin/true"))
        .startsWith("400");
    assertThat(node.refusal(ROOT, "PUT /100/config")).contains("no options specified");
    assertThat(node.refusal(ROOT, "PUT /100/config", "cores=1", "digest=00"))
        .contains("modified configuration");
    assertThat(node.refusal(ADMIN, "PUT /100/config", "mp0=/etc,mp=/host"))
        .startsWith("403")
        .contains("mp0 (a bind mount)");
    assertThat(node.file(100)).hasContent(CONFIG);
  }

  @Test
  void theIdOfAVmIsNamedAsSuch() throws IOException {
    Files.writeString(
        Files.createDirectories(node.pve.resolve("nodes/node2/qemu-server")).resolve("300.conf"),
        "memory: 16\n");
    assertThat(node.refusal(ROOT, "POST /300/status/start"))
        .contains("VM 300 on node 'node2'", "qm config 300");
    assertThat(node.refusal(ROOT, "POST /301/status/stop")).contains("CT 301 does not exist");
  }

  @Test
  void operationsOfARunningContainerAreRefusedBeforeATask() {
    for (String action : List.of("status/reboot", "status/suspend", "status/resume", "termproxy")) {
      assertThat(node.refusal(ROOT, "POST /100/" + action)).contains("CT 100 not running");
    }
    assertThat(node.log).isEmpty();
    assertThat(node.get("/100/interfaces")).isEmpty();
  }

  @Test
  void powerOperationsOfAManagedContainerAreRequestsToHa() {
    node.managed.add(ServiceId.parse("ct:100"));
    assertThat(node.run(ADMIN, "POST /100/status/start")).isEqualTo("hastart");
    assertThat(node.run(ADMIN, "POST /100/status/shutdown", "timeout=7")).isEqualTo("hastop");
    assertThat(node.run(ADMIN, "POST /100/status/stop")).isEqualTo("hastop");
    assertThat(node.run(ROOT, "POST /100/status/stop", "ha=1", "skiplock=1")).isEqualTo("vzstop");
    assertThat(node.requests).hasSize(3).endsWith("stop [ct:100, 7]", "stop [ct:100, 0]");
    assertThat(node.refusal(ADMIN, "DELETE /100")).contains("managed by HA");
  }

  @Test
  void aStartOfAManagedContainerReachesHaAfterAStopThatWasAccepted() {
    Tasks late = new LateStops(new TasksAtOnce(ContainerNode.NODE, node.log));
    node.managed.add(ServiceId.parse("ct:100"));

    node.call(late, ADMIN, "POST /100/status/stop");
    node.call(late, ADMIN, "POST /100/status/start");

    assertThat(node.requests).hasSize(2).startsWith("stop [ct:100, 0]");
  }

  @Test
  void aStartAfterARollbackFollowsTheRulesOfHa() {
    node.write(101, "unprivileged: 1\n\n[one]\nunprivileged: 1\n");
    String rollback = "POST /101/snapshot/one/rollback";
    node.call(ADMIN, rollback, "start=1");
    // The start is attempted here. How far it gets depends on whether this host has LXC.
    assertThat(node.log).last().asString().containsAnyOf("no root volume", "cannot start CT 101");
    assertThat(node.requests).isEmpty();

    node.obstacle = Optional.of("HA is disarmed");
    node.call(ADMIN, rollback, "start=1");
    assertThat(node.log).last().isEqualTo("TASK ERROR: cannot start CT 101: HA is disarmed");

    node.managed.add(ServiceId.parse("ct:101"));
    node.run(ADMIN, rollback, "start=1");
    assertThat(node.requests).containsExactly("request [ct:101, STARTED]");
  }

  @Test
  void aContainerThatIsAddedToHaBeforeItsStartTaskIsStartedByHa() {
    node.beforeTask = () -> node.managed.add(ServiceId.parse("ct:100"));
    node.run(ADMIN, "POST /100/status/start");
    assertThat(node.requests).containsExactly("request [ct:100, STARTED]");
  }

  @Test
  void onlyHaMayClaimThatANodeWasFenced() {
    assertThat(node.refusal(ROOT, "POST /100/status/start", "recovered-from=node2"))
        .contains("Only the HA manager");
    assertThat(node.refusal(ADMIN, "POST /100/status/start", "ha=1", "recovered-from=node2"))
        .contains("Only root");
    assertThat(node.refusal(ADMIN, "POST /100/status/start", "recovered-from=node2"))
        .contains("Only root");
  }

  @Test
  void aRefusedCreationDoesNotRepeatThePassword() {
    String[] request = {"vmid=110", "ostemplate=local:vztmpl/absent.tar.zst", "password=CANARY"};
    assertThat(node.refusal(ADMIN, "POST", request))
        .contains("absent.tar.zst")
        .doesNotContain("CANARY");
    request[2] = "password=CANARY" + "x".repeat(1024);
    assertThat(node.refusal(ADMIN, "POST", request)).startsWith("400").doesNotContain("CANARY");
    assertThat(node.file(110)).doesNotExist();
  }

  @Test
  void noCallIsADefect() throws IOException {
    MethodTable reading =
        new MethodTable(
            List.of(() ->
                node.table.methods().stream()
                    .filter(method -> method.verb() == Verb.GET)
                    .toList()));
    assertThat(AnyCalls.defects(reading, node.pve, Seeds.ofRun(), 10))
        .as(Seeds.replay(getClass()))
        .isEmpty();
  }

  @Test
  void onlyRootAttachesAnImageThatAVmMayHaveWritten() throws IOException {
    String image = "local:101/vm-101-disk-1.raw";
    Path images = Files.createDirectories(node.store.resolve("images/101"));
    Files.write(images.resolve("vm-101-disk-1.raw"), new byte[1 << 20]);
    String template = "ostemplate=local:vztmpl/a.tar";
    assertThat(node.refusal(ADMIN, "POST", "vmid=101", template, "rootfs=" + image))
        .startsWith("403")
        .contains("rootfs", "only root@pam");

    node.write(101, "rootfs: local:101/vm-101-disk-0.raw,size=1G\nunprivileged: 1\n");
    for (String option : List.of("mp0=" + image + ",mp=/a", "unused0=" + image)) {
      assertThat(node.refusal(ADMIN, "PUT /101/config", option))
          .startsWith("403")
          .contains(image, "only root@pam");
    }

    assertThat(node.call(ROOT, "PUT /101/config", "unused0=" + image)).isNull();
    assertThat(node.call(ADMIN, "PUT /101/config", "mp0=" + image + ",mp=/a")).isNull();
    assertThat(node.file(101)).content().contains("mp0: " + image);
  }

  @Test
  void aTenantMountsNoSubvolumeThatOnlyHasTheContainersId() throws IOException {
    Files.createDirectories(node.store.resolve("images/100/subvol-100-disk-7.subvol"));
    String mount = "mp0=local:100/subvol-100-disk-7.subvol,mp=/data";
    assertThat(node.refusal(ContainerNode.TENANT, "PUT /100/config", mount))
        .contains("403", "not allocated for this guest");
  }

  @Test
  void aRegisteredTagNeedsSysModifyOnEveryRoute() throws IOException {
    Files.writeString(node.pve.resolve("datacenter.cfg"), "registered-tags: prod\n");
    String plain = "rootfs: local:100/vm-100-disk-0.raw,size=1G\nunprivileged: 1\n";
    String tagged = "tags: prod\n" + plain;
    String tenant = ContainerNode.TENANT;
    node.write(100, plain + "\n[pve:pending]\ntags: prod\n\n[old]\n" + tagged);
    String archive = node.backup(tagged);
    GuestIdentities identities = new GuestIdentities(node.pve);
    Files.writeString(
        node.store.resolve(archive.replace("local:backup", "dump") + ".owner"),
        new BackupOwner(
                identities.cluster().require(), Optional.of(identities.require(new VmId(100))), 1)
            .text());
    String backup = "ostemplate=" + archive;
    List<String> refusals = new ArrayList<>();
    refusals.add(node.refusal(tenant, "PUT /100/config", "tags=prod"));
    refusals.add(node.refusal(tenant, "PUT /100/config", "revert=tags"));
    refusals.add(node.refusal(tenant, "POST /100/snapshot/old/rollback"));
    refusals.add(node.refusal(tenant, "POST", "vmid=101", "restore=1", backup));
    String template = "ostemplate=local:vztmpl/a.tar";
    refusals.add(node.refusal(tenant, "POST", "vmid=101", "unprivileged=1", template, "tags=prod"));
    node.write(100, tagged);
    refusals.add(node.refusal(tenant, "PUT /100/config", "delete=tags"));
    refusals.add(node.refusal(tenant, "POST /100/clone", "newid=101"));
    refusals.add(node.refusal(tenant, "POST", "vmid=100", "unprivileged=1", template, "force=1"));

    assertThat(refusals).allMatch(refusal -> refusal.matches("403 .*Sys.Modify.*'prod'.*"));
    node.call(tenant, "PUT /100/config", "tags=prod;web");
  }

  @Test
  void aCloneIsCheckedAgainUnderTheLock() throws IOException {
    String plain = "rootfs: local:101/subvol-101-disk-0.subvol,size=0T\nunprivileged: 1\n";
    Files.createDirectories(node.store.resolve("images/101/subvol-101-disk-0.subvol"));
    node.write(101, plain);
    node.beforeTask = () -> node.write(101, plain + "lxc.apparmor.profile: unconfined\n");
    var unused = node.call(ADMIN, "POST /101/clone", "newid=102");
    assertThat(node.log)
        .last()
        .asString()
        .contains("TASK ERROR", "only root@pam", "lxc.apparmor.profile");
    assertThat(node.file(102)).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "mp0: /srv,mp=/srv",
        "features: keyctl=1",
        "dev0: /dev/kvm",
        "lxc.cap.drop: sys_admin"
      })
  void aRollbackDoesNotDropAPendingChangeOfRoot(String change) {
    String root = "rootfs: local:101/vm-101-disk-0.raw,size=1G\nunprivileged: 1\n";
    node.write(101, root + "\n[pve:pending]\n" + change + "\n\n[one]\n" + root);
    assertThat(node.refusal(ADMIN, "POST /101/snapshot/one/rollback"))
        .startsWith("403")
        .contains("only root@pam");
  }

  @Test
  void aRollbackIsCheckedAgainUnderTheLock() {
    String root = "rootfs: local:101/vm-101-disk-0.raw,size=1G\nunprivileged: 1\n";
    node.write(101, root + "\n[one]\n" + root);
    String changed = root + "\n[one]\nmp0: /etc,mp=/host\n" + root;
    node.beforeTask = () -> node.write(101, changed);
    var unused = node.call(ADMIN, "POST /101/snapshot/one/rollback");
    assertThat(node.log).last().asString().contains("TASK ERROR", "only root@pam", "mp0");
    assertThat(node.file(101)).hasContent(changed);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          lxc.hook.pre-start: /bin/true | lxc.hook.pre-start
          lxc.mount.auto = sys:rw       | lxc.mount.auto
          mp0: /etc,mp=/host            | mp0 (a bind mount)
          mp0: /dev/sda,mp=/host        | mp0 (a device mount)
          dev0: /dev/kvm                | dev0
          hookscript: local:snippets/a  | hookscript
          features: mount=nfs           | features
          unprivileged: 0               | a privileged container
          """)
  void onlyRootRestoresWhatReachesTheHost(String line, String named) throws Exception {
    String unprivileged = line.startsWith("unprivileged") ? "" : "unprivileged: 1\n";
    String backup =
        node.backup("rootfs: local:100/vm-100-disk-0.raw,size=1G\n" + unprivileged + line + "\n");
    assertThat(node.refusal(ADMIN, "POST", "vmid=110", "ostemplate=" + backup, "restore=1"))
        .startsWith("403")
        .contains(named);
    assertThat(node.log).isEmpty();
  }

  @Test
  void anArchiveThatIsReplacedAfterTheCheckIsRefused() throws Exception {
    String plain = "rootfs: local:100/vm-100-disk-0.raw,size=1G\nunprivileged: 1\n";
    String backup = node.backup(plain);
    node.beforeTask = () -> node.backup(plain + "lxc.hook.pre-start: /bin/true\n");
    var unused = node.call(ADMIN, "POST", "vmid=110", "ostemplate=" + backup, "restore=1");
    assertThat(node.log)
        .last()
        .asString()
        .contains("TASK ERROR", "only root@pam", "lxc.hook.pre-start");
    assertThat(node.file(110)).doesNotExist();
  }

  @Test
  void aRestoreDoesNotRemoveTheRawLinesOfTheContainerThatItReplaces() {
    String backup = node.backup("rootfs: local:100/vm-100-disk-0.raw,size=1G\nunprivileged: 1\n");
    assertThat(
            node.refusal(ADMIN, "POST", "vmid=100", "ostemplate=" + backup, "restore=1", "force=1"))
        .startsWith("403")
        .contains("raw LXC lines");
  }

  @Test
  void aMoveNamesEitherAStorageOrAContainer() {
    String move = "POST /100/move_volume";
    assertThat(node.refusal(ROOT, move, "volume=rootfs")).contains("Specify a target storage");
    assertThat(node.refusal(ROOT, move, "volume=rootfs", "storage=other", "target-vmid=101"))
        .contains("stays on its storage");
    assertThat(node.refusal(ROOT, move, "volume=rootfs", "storage=local", "target-volume=mp0"))
        .contains("add target-vmid");
    assertThat(node.refusal(ROOT, move, "volume=hostname", "storage=local")).startsWith("400");
    assertThat(node.log).isEmpty();
  }

  @Test
  void aMigrationWithoutAnOnlineTargetIsRefusedBeforeATask() {
    assertThat(node.get("/100/migrate"))
        .isEqualTo(json("{'running':0,'allowed-nodes':[],'not-allowed-nodes':{}}"));
    assertThat(node.refusal(ADMIN, "POST /100/migrate", "target=node1"))
        .contains("already on node 'node1'");
    assertThat(node.refusal(ADMIN, "POST /100/migrate", "target=node2")).contains("node2");
    assertThat(node.refusal(ADMIN, "POST /100/migrate", "target=node2", "ha=1"))
        .contains("Only root");
    assertThat(node.log).isEmpty();
  }
}
