package org.quorate.ha.loss;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.ha.files.ImpairmentJson;
import org.quorate.ha.watchdog.WatchdogState;

/** Forecasts for the storages, networks and PDUs of a {@link CabledCluster}. */
class LossForecastTest {
  @TempDir Path directory;
  private CabledCluster cluster;

  @BeforeEach
  void threeNodes() throws IOException {
    cluster = new CabledCluster(directory.resolve("three"), 3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void aLostStorageBlocksItsGuests() throws IOException {
    assertThat(cluster.losing("nas"))
        .contains(
            "If storage:nas fails now: the cluster keeps quorum",
            "vm:100 (web): blocked on node2",
            "ct:200: blocked",
            "vm:300: blocked");
    assertThat(cluster.answer("nas"))
        .containsEntry("all-ha-guests-run", 0)
        .containsKeys("impact", "targets");
    assertThat(cluster.answer("node2"))
        .containsEntry("all-ha-guests-run", 1)
        .doesNotContainKey("impact");
    assertThat(cluster.losing("nas", "node2")).contains("left out of service: 3");
  }

  @Test
  void guestsRestartAfterTheGracePeriodIfOnlyTheirNodeLosesTheStorage() throws IOException {
    assertThat(cluster.losing("storage:nas@node2"))
        .containsPattern("web.: restarted from node2 to node. after 1[2-9]. s")
        .contains("ct:200: restarted", "vm:300: blocked");
    cluster.write("quorate.cfg", "impairments: storage-grace=86400\n");
    cluster.write("ha/resources.cfg", "vm: 100\n\timpaired-storage relocate\n\nct: 200\n");
    assertThat(cluster.losing("storage:nas@node2"))
        .containsPattern("web.: restarted .* after 864.. s")
        .containsPattern("ct:200: blocked .* no action that moves it is enabled");
  }

  @Test
  void guestsLeaveANodeWithoutUplinkAsTheSettingsAllow() throws IOException {
    assertThat(cluster.losing("vmbr0@node2"))
        .contains("(web): migrated from node2", "ct:200: restarted", "vm:300: unreachable");
    assertThat(cluster.losing("vmbr0@node2", "vmbr0@node3"))
        .contains("most nodes have the same impairment");
    assertThat(cluster.losing("vmbr0@node1", "node2"))
        .contains(
            "(web): failed over from node2 to node3", "ct:200: failed over from node2 to node3");
    cluster.write("quorate.cfg", "");
    assertThat(cluster.losing("vmbr0@node2"))
        .contains("(web): unreachable on node2", "no action that moves it is enabled");
  }

  @Test
  void aNetworkTakesWithItWhatUsesTheSameInterface() throws IOException {
    assertThat(cluster.losing("link0")).contains("keeps quorum", "no running guest is affected");
    assertThat(cluster.losing("10.0.1.7/24"))
        .contains("Corosync link 1 is down on node1, node2, node3", "(web): blocked");
    assertThat(cluster.losing("vmbr0"))
        .contains(
            "node2: it can no longer be fenced by bmc2, pdu-a, pdu-b; only its watchdog remains")
        .doesNotContain("10.0.3.");
    cluster.cable(2, "eno0");
    assertThat(cluster.losing("link0"))
        .contains("bridge 'vmbr0' has no uplink on node2\n", "(web): migrated");
  }

  @Test
  void withoutAnyLinkHaGuestsAreHeld() throws IOException {
    assertThat(cluster.losing("link0", "link1"))
        .contains("loses quorum", "(web): held", "ct:200: held", "vm:300: blocked");
    cluster.write("quorate.cfg", "ha: guests-first=0\n");
    assertThat(cluster.losing("link0", "link1")).contains("(web): down", "vm:300: down");
  }

  @Test
  void anIsolatedNodeIsPoweredOffOnlyIfItDoesNotAnswer() throws IOException {
    assertThat(cluster.losing("link0@node2", "link1@node2"))
        .contains("it confirms over another network", "(web): failed over", "vm:300: blocked");
    assertThat(cluster.losing("link0@node2", "link1@node2", "vmbr0@node2"))
        .contains("a fence device powers it off", "vm:300: down");
  }

  @Test
  void theQdeviceDecidesOnlyWhileItIsReachable() throws IOException {
    try (CabledCluster two = new CabledCluster(directory.resolve("two"), 2)) {
      two.corosync("device {\nvotes: 1\nnet {\nhost: 192.0.2.1\n}\n}\n");
      assertThat(two.losing("link0", "link1"))
          .contains("keeps quorum", "which partition continues: the forecast assumes node1");
      assertThat(two.losing("vmbr0", "node1"))
          .contains("loses quorum", "the QDevice is unreachable from node2");
    }
  }

  @Test
  void aNodeWithTwoFeedsSurvivesOnePdu() throws IOException {
    assertThat(cluster.losing("pdu-a"))
        .contains(
            "no running guest is affected",
            "node1: it can no longer be fenced by pdu-a, pdu-b; it can still be fenced by bmc1");
    assertThat(cluster.losing("pdu-a", "pdu-b")).contains("loses quorum", "(web): down");
  }

  @Test
  void aNodeWithOneFeedLosesItsBmcToo() throws IOException {
    cluster.fence("connect pdu-a:2 node=node2 plug=2\n");
    assertThat(cluster.losing("pdu:pdu-a"))
        .contains("lose power on node2\n", "which PDUs feed node1, node3")
        .containsPattern("web.: failed over .* after 3. s");
    cluster.publish(2, WatchdogState.KEY, "standby, none");
    assertThat(cluster.losing("pdu:pdu-a"))
        .contains("(web): down on node2: nothing fails over before 'quorate fence confirm'");
  }

  @Test
  void devicesWithOneAddressAreOnePdu() throws IOException {
    cluster.fence(
        "device twin fence_apc_snmp ipaddr=10.0.3.201\nconnect pdu-a:2 node=node2 plug=2\nconnect twin:2 node=node3 plug=3\n");
    assertThat(cluster.losing("twin")).contains("loses quorum", "lose power on node2, node3");
    assertThat(SinglePoint.of(cluster.infrastructure()))
        .extracting(one -> one.component().id() + " " + one.costsQuorum())
        .containsExactly("network:vmbr0 false", "pdu:pdu-a true");
  }

  @Test
  void cephFencesWhileItsNetworksWork() throws IOException {
    cluster.write("storage.cfg", "rbd: nas\n\tpool vms\n");
    cluster.write(
        "ceph.conf",
        "[global]\nmon_host = 10.0.1.1 [v2:10.0.1.2:3300/0,v1:10.0.1.2:6789/0] 10.0.1.3\ncluster_network = 10.0.0.0/24\n");
    cluster.fence("connect pdu-a:2 node=node2 plug=2\n");
    assertThat(cluster.losing("pdu-a"))
        .contains("the storage rejects its writes", "whether enough OSDs remain");
    for (String link : List.of("link0", "link1")) {
      assertThat(cluster.losing(link))
          .contains("(web): blocked", "no longer be fenced by storage:nas");
    }
    assertThat(SinglePoint.of(cluster.infrastructure())).isEmpty();
  }

  @Test
  void aVolumeGroupAndItsReservationsFailWithTheirTarget() throws IOException {
    cluster.write(
        "storage.cfg",
        "iscsi: san\n\tportal 10.0.1.9:3260\n\ttarget iqn.x\n\nlvm: nas\n\tvgname v\n\tshared 1\n\tbase san:0.0.0.x\n");
    cluster.write("quorate.cfg", "ha: reservations=nas\n");
    cluster.write("ha/fence.cfg", "");
    assertThat(cluster.losing("san"))
        .contains("(web): blocked", "fenced by storage:nas; only its watchdog remains");
    assertThat(SinglePoint.of(cluster.infrastructure()))
        .extracting(one -> one.component().id())
        .containsExactly("storage:nas", "storage:san", "network:link1");
  }

  @Test
  void whatCannotBeTracedIsNamed() throws IOException {
    cluster.write("storage.cfg", "nfs: nas\n\tserver filer.example\n\texport /x\n");
    cluster.values.put(
        "node2" + NodeInterfaces.KEY,
        CompressedJson.bytes(Map.of("interfaces", List.of(Map.of("name", "x")))));
    cluster.values.remove("node2" + ImpairmentJson.KEY);
    assertThat(cluster.losing("vmbr0@node2"))
        .contains(
            "which network leads to storage 'nas'",
            "no interfaces are published by node2",
            "its node does not monitor that");
  }
}
