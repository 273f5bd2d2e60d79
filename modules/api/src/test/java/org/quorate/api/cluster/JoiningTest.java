package org.quorate.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.rest.TestNode;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.cluster.config.ClusterState;
import org.quorate.cluster.membership.ClusterFormation;
import org.quorate.cluster.membership.JoinRequest;
import org.quorate.cluster.membership.JoinTokenFile;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.clusterfs.client.ClusterInfo;
import org.quorate.corosync.conf.ConfNode;
import org.quorate.corosync.conf.CorosyncConf;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.corosync.conf.NewCluster;
import org.quorate.corosync.status.IsolationReason;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;
import org.quorate.operations.journal.Journal;

/**
 * A node joins over the network: a real TLS server of the cluster, faked services on both sides.
 */
class JoiningTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");

  @TempDir static Path clusterRoot;
  private static boolean clusterQuorate;
  private static ClusterFiles cluster;
  private static TestNode member;

  @TempDir Path root;
  private final FakeHost host = new FakeHost();
  private final FakeNetwork network = new FakeNetwork();
  private ClusterFiles own;
  private Path alone;

  /** Whether the joining node replaces a dead node of the same name. */
  private boolean force;

  /** All tests share one member, because generating its keys takes seconds. */
  @BeforeAll
  static void aMember() throws IOException {
    cluster = files(clusterRoot);
    member =
        new TestNode(
            "node1",
            cluster.etcPve(),
            clusterRoot.resolve("tasks"),
            MembershipMethods.of(
                cluster, state(() -> true, () -> clusterQuorate), NODE1, clusterRoot),
            () -> List.of(guestsOfTheCluster()));
  }

  @AfterAll
  static void end() {
    member.close();
  }

  @BeforeEach
  void aClusterOfOneNodeAndANodeAlone() throws IOException {
    aClusterOfOneNodeAndANodeAlone(root);
  }

  private void aClusterOfOneNodeAndANodeAlone(Path base) throws IOException {
    clusterQuorate = true;
    member.failures.clear();
    CorosyncConf conf = CorosyncConf.create(NewCluster.of("demo", NODE1, links("10.0.1.1")));
    Files.writeString(cluster.sharedConf(), conf.text());
    cluster.writeLocal(conf.bytes(), ClusterFiles.newAuthKey());
    aNodeAlone(base);
  }

  private void aNodeAlone(Path base) throws IOException {
    own = files(base);
    alone = Files.move(own.etcPve(), base.resolve("alone"));
    host.mount = this::mount;
    mount();
    Files.writeString(own.database().resolve("config.db"), "my own");
  }

  @AfterEach
  void unmount() throws IOException {
    Files.delete(own.etcPve());
  }

  /** A node gets the cluster's /etc/pve once its Corosync has joined. */
  private void mount() throws IOException {
    Files.deleteIfExists(own.etcPve());
    boolean in = Files.exists(own.localConf());
    Files.createSymbolicLink(own.etcPve(), in ? cluster.etcPve() : alone);
    Path database = own.database().resolve("config.db");
    if (in && !Files.exists(database)) {
      Files.writeString(database, "the cluster's");
    }
  }

  /** The cluster has the guest 100. */
  private static Method guestsOfTheCluster() {
    return new Method(
        Verb.GET,
        "/cluster/resources",
        "",
        Parameters.builder().optional("type", Type.text(9), "").build(),
        Permission.world(),
        Target.ANY_NODE,
        call -> List.of(Map.of("vmid", 100)));
  }

  private static ClusterFiles files(Path base) throws IOException {
    Files.createDirectories(base.resolve("pve"));
    Files.createDirectories(base.resolve("db"));
    return new ClusterFiles(base.resolve("pve"), base.resolve("corosync"), base.resolve("db"));
  }

  private interface Fact {
    boolean holds();
  }

  private static ClusterState state(Fact clustered, Fact quorate) {
    return new ClusterState(
        () ->
            new ClusterInfo(
                NODE1, 1, clustered.holds(), quorate.holds(), true, false, "demo", 1, 3, List.of()),
        () -> true);
  }

  private static SortedMap<Integer, LinkAddress> links(String address) {
    SortedMap<Integer, LinkAddress> links = new TreeMap<>();
    links.put(0, new LinkAddress(address));
    return links;
  }

  /** The state of the joining node's daemon; a new instance simulates a daemon restart. */
  private final class Newcomer {
    final Journal journal = Journal.in(own.database());
    final ClusterFormation formation;

    Newcomer(NodeName self) {
      formation =
          new ClusterFormation(
              own,
              host,
              state(() -> Files.exists(own.localConf()), () -> true),
              self,
              () -> host.log.add("new certificate"),
              network,
              member.port(),
              new IsolationReason(own.database()),
              journal,
              _ -> {});
    }

    boolean recover() throws Exception {
      formation.registerRecovery();
      journal.recoverNow(ClusterFormation.KIND);
      return journal.pending().isEmpty();
    }
  }

  private void join(NodeName self, Fingerprint fingerprint, String password) throws Exception {
    join(self, fingerprint, password, Optional.empty());
  }

  private void join(NodeName self, Fingerprint fingerprint, String password, Optional<String> token)
      throws Exception {
    new Newcomer(self)
        .formation.join(
            new JoinRequest(
                "127.0.0.1",
                fingerprint,
                Secret.of(password),
                token.map(Secret::of),
                new TreeMap<>(),
                Optional.empty(),
                1,
                force),
            host);
  }

  private Fingerprint fingerprint() {
    return Fingerprint.of(member.tls.certificate());
  }

  private void assertNothingChanged() throws IOException {
    assertNothingChanged(1);
  }

  private void assertNothingChanged(int nodes) throws IOException {
    assertThat(own.database().resolve("config.db")).hasContent("my own");
    assertThat(own.localConf()).doesNotExist();
    assertThat(host.services).isEmpty();
    assertThat(CorosyncConf.parse(Files.readAllBytes(cluster.sharedConf())).nodes()).hasSize(nodes);
  }

  @Test
  void aNodeJoinsWithTheRightPasswordAndFingerprint() throws Exception {
    join(NODE2, fingerprint(), TestNode.PASSWORD);
    assertThat(CorosyncConf.parse(Files.readAllBytes(own.localConf())).nodes()).hasSize(2);
    assertThat(own.authKey()).hasSameBinaryContentAs(cluster.authKey());
    assertThat(own.database().resolve("config.db")).hasContent("the cluster's");
    assertThat(votes(NODE2)).isEqualTo(1);
    assertThat(host.services)
        .containsExactly("stop quorate-clusterfs", "restart corosync", "start quorate-clusterfs");
    assertThat(host.log).contains("new certificate").noneMatch(line -> line.contains("horse"));
  }

  @Test
  void aWrongFingerprintEndsBeforeThePasswordIsSent() throws Exception {
    Fingerprint other = new Fingerprint("AB" + ":AB".repeat(31));
    assertThatThrownBy(() -> join(NODE2, other, TestNode.PASSWORD))
        .hasMessageContaining(fingerprint().value())
        .hasMessageContaining("Nothing was changed");
    assertNothingChanged();
    assertThat(member.failures).isEmpty();
  }

  @Test
  void aWrongPasswordIsSaid() throws Exception {
    assertThatThrownBy(() -> join(NODE2, fingerprint(), "guess"))
        .hasMessageContaining("incorrect root password for 127.0.0.1");
    assertNothingChanged();
  }

  @Test
  void aNameThatTheClusterHasIsRefused() throws Exception {
    assertThatThrownBy(() -> join(NODE1, fingerprint(), TestNode.PASSWORD))
        .hasMessageContaining("node 'node1' already exists in the cluster");
    assertNothingChanged();
  }

  @Test
  void aClusterWithoutQuorumLetsNobodyIn() throws Exception {
    clusterQuorate = false;
    assertThatThrownBy(() -> join(NODE2, fingerprint(), TestNode.PASSWORD))
        .hasMessageContaining("not quorate");
    assertNothingChanged();
  }

  private int votes(NodeName node) throws IOException {
    return CorosyncConf.parse(Files.readAllBytes(cluster.sharedConf()))
        .node(node)
        .map(ConfNode::votes)
        .orElse(-1);
  }

  private Path guest(int number) throws IOException {
    Path guests = Files.createDirectories(alone.resolve("nodes/node2/qemu-server"));
    return Files.writeString(guests.resolve(number + ".conf"), "memory: 96\n");
  }

  @Test
  void whenCorosyncDoesNotComeUpTheNodeStandsAloneAndTheClusterForgetsIt() throws Exception {
    host.corosyncStarts = false;
    assertThatThrownBy(() -> join(NODE2, fingerprint(), TestNode.PASSWORD))
        .hasMessageContaining("was rolled back on this node and in the cluster");
    assertThat(own.database().resolve("config.db")).hasContent("my own");
    assertThat(own.localConf()).doesNotExist();
    assertThat(own.authKey()).doesNotExist();
    assertThat(votes(NODE2)).isNegative();
  }

  @Test
  void aTokenOpensTheDoorOnce() throws Exception {
    String token = new JoinTokenFile(cluster.etcPve(), InstantSource.system()).make();
    join(NODE2, fingerprint(), "", Optional.of(token));
    assertThat(votes(NODE2)).isEqualTo(1);
    own.removeLocal();
    mount();
    assertThatThrownBy(() -> join(new NodeName("node3"), fingerprint(), "", Optional.of(token)))
        .hasMessageContaining("pvecm join-token");
  }

  @Test
  void aGuestThatExistsTwiceIsNamedBeforeAnythingChanges() throws Exception {
    guest(100);
    assertThatThrownBy(() -> join(NODE2, fingerprint(), TestNode.PASSWORD))
        .hasMessageContaining("the guests 100 exist both on this node and in the cluster")
        .hasMessageContaining("Nothing was changed");
    assertNothingChanged();
  }

  @Test
  void aNetworkOnWhichNobodyAnswersIsNamedBeforeAnythingChanges() throws Exception {
    network.silent.add("10.0.1.1");
    assertThatThrownBy(() -> join(NODE2, fingerprint(), TestNode.PASSWORD))
        .hasMessageContaining("no node responds to 10.0.1.2 on link 0 (no response from 10.0.1.1)");
    assertNothingChanged();
  }

  /** A removed node keeps a stale copy of the cluster's files, including its guests. */
  @Test
  void aNodeThatWasRemovedJoinsAnewWithoutItsOldFiles() throws Exception {
    guest(100);
    byte[] old = CorosyncConf.create(NewCluster.of("demo", NODE2, links("10.0.1.2"))).bytes();
    own.writeLocal(old, ClusterFiles.newAuthKey());
    assertThatThrownBy(() -> new Newcomer(NODE2).formation.requireCanJoin())
        .hasMessageContaining("already");
    var news = new IsolationReason(own.database()).becauseRemoved("removed");
    new Newcomer(NODE2).formation.requireCanJoin();

    host.corosyncStarts = false;
    assertThatThrownBy(() -> join(NODE2, fingerprint(), TestNode.PASSWORD))
        .hasMessageContaining("was rolled back on this node");
    assertThat(own.localConf()).hasBinaryContent(old);
    host.corosyncStarts = true;
    join(NODE2, fingerprint(), TestNode.PASSWORD);
    assertThat(votes(NODE2)).isEqualTo(1);
    assertThat(own.etcPve().resolve("nodes/node2/qemu-server/100.conf")).doesNotExist();
    assertThat(news).isTrue();
  }

  @Test
  void anotherHostTakesThePlaceOfADeadNodeWithItsGuests() throws Exception {
    join(NODE2, fingerprint(), TestNode.PASSWORD);
    Path guests = Files.createDirectories(cluster.etcPve().resolve("nodes/node2/qemu-server"));
    Path guest = Files.writeString(guests.resolve("109.conf"), "memory: 96\n");
    unmount();
    aNodeAlone(root.resolve("new-host"));
    host.services.clear();
    assertThatThrownBy(() -> join(NODE2, fingerprint(), TestNode.PASSWORD))
        .hasMessageContaining("--force");
    assertNothingChanged(2);
    force = true;
    join(NODE2, fingerprint(), TestNode.PASSWORD);
    assertThat(votes(NODE2)).isEqualTo(1);
    assertThat(guest).exists();
    Files.delete(guest);
  }

  /** Cuts the power at each step of a join: no node is left half joined. */
  @Test
  void afterAPowerCutAJoinIsEndedOrUndoneAndTheSameCommandDoesIt() throws Exception {
    int cuts = 0;
    while (joinsAfterAPowerCutAt(cuts)) {
      cuts++;
      Files.delete(own.etcPve().resolve("nodes/node2/qemu-server/107.conf"));
      unmount();
      aClusterOfOneNodeAndANodeAlone(root.resolve("after" + cuts));
    }
    assertThat(cuts).isGreaterThan(12);
  }

  /** Returns whether the join reached that step. */
  private boolean joinsAfterAPowerCutAt(int step) throws Exception {
    guest(107);
    Path guestWhereItBelongs = own.etcPve().resolve("nodes/node2/qemu-server/107.conf");
    host.untilPowerCut = step;
    boolean cut = false;
    try {
      join(NODE2, fingerprint(), TestNode.PASSWORD);
    } catch (FakeHost.PowerCut now) {
      cut = true;
      mount();
      host.untilPowerCut = -1;
      assertThat(new Newcomer(NODE2).recover()).isTrue();
      boolean in = Files.exists(own.localConf());
      assertThat(own.database().resolve("config.db")).hasContent(in ? "the cluster's" : "my own");
      assertThat(guestWhereItBelongs).exists();
      assertThat(votes(NODE2)).isEqualTo(in ? 1 : Math.min(0, votes(NODE2)));
      if (!in) {
        join(NODE2, fingerprint(), TestNode.PASSWORD);
      }
    }
    assertThat(votes(NODE2)).isEqualTo(1);
    assertThat(guestWhereItBelongs).exists();
    assertThat(own.database().resolve("quorate-unfinished")).doesNotExist();
    return cut;
  }
}
