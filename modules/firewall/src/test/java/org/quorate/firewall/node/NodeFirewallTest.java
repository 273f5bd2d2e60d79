package org.quorate.firewall.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.firewall.node.FirewallStatus.State;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.model.VmId;
import org.quorate.tree.Quorum;

/** Which ports a node filters, and what a start may rely on. */
class NodeFirewallTest extends ClusterFixture {
  @Test
  void anUnusedFirewallTouchesNeitherTheKernelNorTheClustersFiles() throws Exception {
    one.start().firewall.admit(VM, port(100, 0));
    one.firewall.stop();
    one.firewall.start();
    assertThat(one.start().pass(Duration.ofHours(1)).state()).isEqualTo(State.DISABLED);
    assertThat(one.kernel.loads).isEmpty();
    assertThat(tree.exists("firewall")).isFalse();
  }

  @Test
  void theWatchsEventLoadsOneGuestsChange() throws Exception {
    put("nodes/one/qemu-server/101.conf", NET);
    put("firewall/101.fw", accepting(25));
    enable();
    GuestFilter other = one.kernel.rules.guests().getLast();
    put(GUEST, accepting(80));
    put("firewall/101.fw", accepting(26));
    one.firewall.changed(GUEST);
    TestNode.eventually(() -> one.open(100).equals(List.of(80)));
    assertThat(one.kernel.rules.guests().getLast())
        .as("neither read nor resolved again")
        .isSameAs(other);
    one.pass(Duration.ofHours(1));
    assertThat(one.kernel.loads).hasSize(2);
    assertThat(one.report.status())
        .isEqualTo(new FirewallStatus(State.RUNNING, true, 2, List.of()));
  }

  @Test
  void aJoinTokenStartsARound() throws Exception {
    enable();
    // Unlike a periodic round, one that an event has started reads the guests again.
    put("nodes/one/qemu-server/100.conf", NET.replace("net0", "net1"));
    one.firewall.changed("priv/quorate-join-tokens");
    TestNode.eventually(() -> one.ports().contains("tap100i1"));
  }

  @Test
  void aStartDoesNotWaitForTheWatch() throws Exception {
    enable();
    put(GUEST, accepting(80));
    one.firewall.admit(VM, port(100, 0));
    assertThat(one.open(100)).containsExactly(80);
  }

  @Test
  void bothEndsOfAMigrationFilterAcrossRestarts() throws Exception {
    enable();
    one.plug("tap100i0");
    assertThat(two.start().ports()).isEmpty();
    two.firewall.admit(VM, port(100, 0));
    assertThat(two.start().open(100)).containsExactly(22);
    moveToSecondNode();
    write(GUEST, accepting(80));
    assertThat(one.start().open(100)).containsExactly(80);
    assertThat(one.kernel.loads).allMatch(rules -> rules.guests().size() == 1);
    one.unplug("tap100i0");
    one.sync();
    assertThat(one.ports()).isEmpty();
  }

  @Test
  void aHotpluggedPortIsFilteredUntilItsRelease() throws Exception {
    one.start().firewall.admit(VM, port(100, 1));
    enable();
    assertThat(one.ports()).containsExactly("tap100i0", "tap100i1");
    one.firewall.release(VM, "tap100i1"::equals);
    assertThat(one.start().ports()).containsExactly("tap100i0");
  }

  @Test
  void anUnreadableConfigurationKeepsItsPorts() throws Exception {
    enable();
    write(CONFIG, "net0: virtio=zz,firewall=1\n");
    assertThat(one.start().sync().problems())
        .extracting(FirewallProblem::subject)
        .containsExactly(CONFIG);
    one.plug("tap100i0");
    write(CONFIG, "");
    remove(CONFIG);
    assertThat(one.start().kernel.loads).allMatch(rules -> rules.guests().size() == 1);
    write(CONFIG, "net0: virtio=" + MAC + "\n");
    assertThat(one.ports()).isEmpty();
  }

  @Test
  void aRunningDeviceWithoutABridgeIsReportedWhileItsRulesAreOn() throws Exception {
    write(CONFIG, NET + "net1: e1000=" + MAC + ",firewall=1\nnet2: e1000=" + MAC + ",firewall=0\n");
    enable();
    assertThat(one.sync().problems()).isEmpty();
    one.guestsRun = true;
    assertThat(one.sync().problems())
        .extracting(problem -> problem.kind() + " " + problem.located())
        .containsExactly(
            "UNFILTERED /etc/pve/firewall/100.fw: net1 of guest 100 is not filtered, because it"
                + " has no bridge: connect it to a Linux bridge, or set firewall=0");
    TestNode.eventually(() -> one.report.status().problems().size() == 1);
    write(GUEST, OFF);
    assertThat(one.sync().problems()).isEmpty();
  }

  @Test
  void aContainersPortWithoutABridgeIsReportedOnlyWhileItIsUp() throws Exception {
    put("nodes/one/lxc/101.conf", "net0: name=eth0,firewall=1\n");
    put("firewall/101.fw", ON);
    one.guestsRun = true;
    enable();
    Path state = Files.createDirectory(one.root.resolve("net/veth101i0")).resolve("operstate");
    Files.writeString(state, "down\n");
    assertThat(one.sync().problems()).isEmpty();
    Files.writeString(state, "up\n");
    assertThat(one.sync().problems())
        .extracting(problem -> problem.kind() + " " + problem.subject())
        .containsExactly("UNFILTERED firewall/101.fw");
  }

  @Test
  void aPortOfAnythingButALinuxBridgeIsReported() throws Exception {
    enable();
    Path interfaces = one.root.resolve("net");
    Path master = Files.createDirectory(interfaces.resolve("tap100i0")).resolve("master");
    Files.createDirectory(interfaces.resolve("ovs-system"));
    Files.createDirectories(interfaces.resolve("vmbr0/bridge"));
    assertThat(one.sync().problems()).isEmpty();
    Files.createSymbolicLink(master, Path.of("../ovs-system"));
    assertThat(one.sync().problems())
        .extracting(problem -> problem.text().text())
        .singleElement()
        .asString()
        .contains("net0 of guest 100 is not filtered", "tap100i0 is attached to 'ovs-system'");
    Files.delete(master);
    Files.createSymbolicLink(master, Path.of("../vmbr0"));
    assertThat(one.sync().problems()).isEmpty();
  }

  @Test
  void concurrentStartsShareALoad() throws Exception {
    enable();
    one.kernel.proceed = new CountDownLatch(1);
    put(GUEST, accepting(80));
    one.firewall.changed(GUEST);
    one.kernel.hanging.await();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<Boolean>> starts =
          IntStream.rangeClosed(1, 8)
              .mapToObj(index ->
                  threads.submit(() -> {
                    one.firewall.admit(VM, port(100, index));
                    return one.ports().contains("tap100i" + index);
                  }))
              .toList();
      TestNode.eventually(() ->
          new AdmittedPorts(one.root.resolve("run/quorate/firewall/ports")).of(VM).size() == 8);
      one.kernel.proceed.countDown();
      for (Future<Boolean> start : starts) {
        assertThat(start.get()).isTrue();
      }
    }
    assertThat(one.kernel.loads).hasSize(3);
  }

  @Test
  void aHungLoadRefusesOnlyFilteredGuests() throws Exception {
    one.waitLimit = Duration.ofMillis(200);
    enable();
    one.kernel.proceed = new CountDownLatch(1);
    assertThatThrownBy(() -> one.firewall.admit(VM, port(100, 1)))
        .hasMessageContaining("not verified");
    one.firewall.admit(new VmId(101), port(101, 0));
    one.kernel.proceed.countDown();
  }

  @Test
  void aFailedLoadIsAnObstacleUntilItSucceeds() throws Exception {
    one.kernel.broken = true;
    enable();
    assertThat(one.sync().state()).isEqualTo(State.FAILED);
    assertThat(one.firewall.obstacle(VM)).get().asString().contains("nft is missing");
    assertThatThrownBy(() -> one.firewall.admit(VM, port(100, 1)))
        .hasMessageContaining("nft is missing");
    one.kernel.broken = false;
    one.sync();
    assertThat(one.firewall.obstacle(VM)).isEmpty();
    assertThat(one.ports()).containsExactly("tap100i0");
  }

  @Test
  void rejectedRulesDoNotBlockOthers() throws Exception {
    write(HOST, accepting(1));
    enable();
    for (int vmid = 101; vmid <= 180; vmid++) {
      put("nodes/one/qemu-server/" + vmid + ".conf", NET);
      put("firewall/" + vmid + ".fw", accepting(vmid % 2 == 0 ? FakeKernel.POISON : 80));
    }
    put(HOST, accepting(FakeKernel.POISON));
    put(GUEST, accepting(FakeKernel.POISON));
    announce("");
    one.firewall.admit(new VmId(101), port(101, 0));
    assertThatThrownBy(() -> one.firewall.admit(VM, port(100, 0)))
        .hasMessageContaining("not supported");
    assertThat(one.sync().problems()).hasSize(42);
    assertThat(one.ports()).hasSize(41);
    assertThat(one.open(100)).containsExactly(22);
    assertThat(one.openOnHost()).containsExactly(1);
    assertThat(one.firewall.obstacle(VM)).isPresent();
    assertThat(one.firewall.obstacle(new VmId(101))).isEmpty();
  }

  @Test
  void rulesThatNoLongerLoadDoNotBlockARepair() throws Exception {
    enable();
    one.kernel.poison = 22;
    one.kernel.flush();
    assertThat(one.sync().hostFiltered()).isTrue();
    assertThat(one.firewall.obstacle(VM)).isPresent();
    one.kernel.poison = 0;
    one.pass(Rejections.RETRY);
    assertThat(one.open(100)).containsExactly(22);
  }

  @Test
  void removedTablesReturnAndStopWorksWhileTheFilesHang() throws Exception {
    enable();
    one.answers = new CountDownLatch(1);
    one.firewall.membershipChanged();
    one.kernel.flush();
    TestNode.eventually(() -> one.open(100).contains(22));
    one.firewall.stop();
    assertThat(one.kernel.rules.filtersNothing()).isTrue();
    one.answers.countDown();
  }

  @Test
  void aStopLastsUntilAStartOrAReboot() throws Exception {
    enable();
    one.firewall.stop();
    assertThat(one.start().sync().state()).isEqualTo(State.STOPPED);
    assertThat(one.kernel.rules.filtersNothing()).isTrue();
    assertThat(one.firewall.obstacle(VM)).isPresent();
    assertThatThrownBy(() -> one.firewall.admit(VM, port(100, 0)))
        .hasMessageContaining("pve-firewall start");
    one.quorum = Quorum.State.MISSING;
    one.firewall.start();
    assertThat(one.open(100)).containsExactly(22);
    one.firewall.stop();
    one.sync();
    one.powerOff();
    assertThat(one.start().kernel.rules.host()).isPresent();
  }

  @Test
  void unknownFilesChangeNoRule() throws Exception {
    enable();
    one.quorum = Quorum.State.MISSING;
    assertThatThrownBy(() -> one.firewall.admit(VM, port(100, 0)))
        .hasMessageContaining("no quorum");
    one.quorum = Quorum.State.SETTLING;
    one.sync();
    remove(CLUSTER);
    assertThat(one.start().pass(Duration.ofHours(1)).state()).isEqualTo(State.UNKNOWN);
    tree.directories(CLUSTER); // reading it fails
    one.quorum = Quorum.State.PRESENT;
    assertThat(one.pass(Duration.ofHours(1)).state()).isEqualTo(State.UNKNOWN);
    assertThat(one.kernel.loads)
        .allMatch(rules -> rules.guests().size() == 1 && rules.host().isPresent());
  }

  @Test
  void staleRulesAdmitCorosyncFromNewAddresses() throws Exception {
    enable();
    Supplier<String> required = () -> one.kernel.rules.required().toString();
    one.quorum = Quorum.State.MISSING;
    one.sync();
    assertThat(required.get()).doesNotContain("0.0.0.0/0");
    one.pass(Reconciler.REJOIN_AFTER);
    assertThat(required.get()).contains("0.0.0.0/0");
    one.quorum = Quorum.State.PRESENT;
    one.sync();
    assertThat(required.get()).doesNotContain("0.0.0.0/0");
    one.powerOff();
    assertThat(one.root.resolve("var/lib/quorate/firewall/ruleset.nft"))
        .content()
        .contains("0.0.0.0/0")
        .doesNotContain("tap100");
    one.quorum = Quorum.State.MISSING;
    one.peer = "10.9.9.9";
    one.start();
    assertThat(required.get()).contains("0.0.0.0/0", "10.0.0.2", "10.9.9.9");
  }

  @Test
  void switchingOffWhileTheDaemonIsDownRemovesEverything() throws Exception {
    enable();
    one.close();
    assertThat(one.open(100)).containsExactly(22);
    Files.writeString(one.root.resolve("run/quorate/firewall/plan.json"), "{}");
    write(CLUSTER, OFF);
    assertThat(one.start().kernel.rules.filtersNothing()).isTrue();
    assertThat(one.root.resolve("var/lib/quorate/firewall/ruleset.nft")).doesNotExist();
  }

  @Test
  void aPreviewChangesNothing() throws Exception {
    enable();
    NodeRules preview = two.start().firewall.rulesOf(VM, Map.of(GUEST, accepting(80)));
    assertThat(FakeKernel.open(preview.guests().getFirst().rules())).containsExactly(80);
    assertThat(one.firewall.hostRulesOf(one.name, Map.of(CLUSTER, "")).filtersNothing())
        .as("an empty file is not applied")
        .isFalse();
    assertThat(one.firewall.hostRulesOf(one.name, Map.of(CLUSTER, OFF))).isEqualTo(NodeRules.NONE);
    one.sync();
    assertThat(one.kernel.loads).containsExactly(two.firewall.rulesOf(one.name, Map.of()));
  }

  @Test
  void loadedRulesSufficeToReconnectWithoutQuorum() throws Exception {
    enable();
    one.quorum = Quorum.State.MISSING;
    one.start().firewall.readmit(VM, port(100, 0));
    assertThatThrownBy(() -> one.firewall.readmit(VM, port(100, 1)))
        .hasMessageContaining("no quorum");
    one.firewall.stop();
    assertThatThrownBy(() -> one.firewall.readmit(VM, port(100, 0)))
        .hasMessageContaining("no quorum");
  }

  @Test
  void theRulesForAReloadAreSavedWithoutTheRootDiskAndAtTheEnd() throws Exception {
    Files.createDirectories(one.root.resolve("var/lib/quorate/firewall/ruleset.nft/unwritable"));
    Path saved = one.root.resolve("run/quorate/firewall/ruleset.nft");
    enable();
    assertThat(one.pass(Saver.DELAY).problems())
        .extracting(FirewallProblem::kind)
        .contains(FirewallProblem.Kind.NOT_SAVED);
    assertThat(saved).content().contains("tap100i0");
    one.firewall.admit(VM, port(100, 1));
    one.close();
    assertThat(saved).content().contains("tap100i1");
    write(CLUSTER, OFF);
    one.start();
    assertThat(saved).isEmptyFile();
  }

  @Test
  void listenersLearnOfARepair() throws Exception {
    enable();
    one.sync();
    CountDownLatch told = new CountDownLatch(1);
    one.firewall.onLoaded(_ -> told.countDown());
    one.kernel.flush();
    TestNode.eventually(() -> told.getCount() == 0);
  }
}
