package org.quorate.api.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.qemu.MigrationCluster;
import org.quorate.api.rest.TestNode;
import org.quorate.cluster.link.LinkInterface;
import org.quorate.cluster.route.NodeRoutes;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TransferRoute;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.net.Cidr;
import org.quorate.testing.Suite;

/** A node with three networks, whose cables are pulled. */
@Tag(Suite.MIGRATION)
class FallbackNetworkTest implements Progress {
  private static final NodeName SELF = new NodeName("self");
  private static final NodeName PEER = new NodeName("peer");
  private static final String USUAL = "127.0.1.2";

  private final FakeTopology topology = new FakeTopology();
  private final AtomicInteger calls = new AtomicInteger();
  private final List<String> log = new CopyOnWriteArrayList<>();
  private volatile boolean breaksConnection;
  private TestNode peer;
  private Cable usual;
  private Cable corosync;
  private Cable storage;
  private NodeRoutes routes;
  private HttpsNodes nodes;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    Method count =
        new Method(
            Verb.POST,
            "/count",
            "Test.",
            Parameters.none(),
            Permission.rootOnly(),
            call -> {
              int number = calls.incrementAndGet();
              if (breaksConnection) {
                usual.close();
              }
              return number;
            });
    peer = new TestNode("peer", directory.resolve("pve"), directory, () -> List.of(count));
    usual = new Cable(USUAL, peer.port());
    corosync = new Cable("127.0.2.2", peer.port());
    storage = new Cable("127.0.3.2", peer.port());
    topology.members.put(PEER, USUAL);
    topology.published.putAll(Map.of(SELF, interfaces(1), PEER, interfaces(2)));
    routes =
        new NodeRoutes(
            SELF,
            topology,
            peer.port(),
            new NodeRoutes.Timing(
                Duration.ZERO,
                Duration.ofMillis(50),
                Duration.ofMillis(700),
                Duration.ofSeconds(2)));
    nodes =
        new HttpsNodes(
            peer.tls,
            _ -> Optional.of(new HttpsNodes.Address(USUAL, peer.port())),
            routes::forCall);
  }

  private static List<LinkInterface> interfaces(int host) {
    return Stream.of(1, 2, 3)
        .map(net ->
            new LinkInterface(
                new Cidr("127.0." + net + "." + host, 24),
                Set.of("eno" + net),
                net == 2 ? Set.of(0) : Set.of()))
        .map(one ->
            CompressedJson.read(CompressedJson.bytes(one), LinkInterface.class).orElseThrow())
        .toList();
  }

  @AfterEach
  void stop() throws IOException {
    for (Cable cable : List.of(usual, corosync, storage)) {
      cable.close();
    }
    peer.close();
  }

  @Override
  public void line(String text) {
    log.add(text);
  }

  @Override
  public void warn(String text) {
    throw new AssertionError(text);
  }

  private @Nullable Object post(NodeName node) {
    return nodes.ask(node, new Request(Verb.POST, "/count", Map.of(), Caller.LOCAL_ROOT));
  }

  @Test
  void callsLeaveTheirPooledConnectionsAndReturnAfterTheRepair() throws Exception {
    topology.configured = Optional.of("invalid");
    assertThat(post(PEER)).isEqualTo(1);
    assertThat(storage.bytes).hasValue(0);
    usual.pull();
    assertThat(post(PEER)).isEqualTo(2);
    assertThat(corosync.bytes).hasValue(0);
    storage.pull();
    assertThat(post(PEER)).isEqualTo(3);
    Request download =
        new Request(Verb.GET, "/file", Map.of(), Caller.LOCAL_ROOT)
            .waitingFor(Method.Wait.DOWNLOAD);
    assertThatThrownBy(() -> nodes.ask(PEER, download))
        .hasMessageContaining("downloads are not sent over a Corosync link");
    usual.close();
    usual = new Cable(USUAL, peer.port());
    await().until(() -> routes.forCall(PEER).isEmpty());
  }

  @Test
  void neitherABrokenCallNorAStoppedDaemonLeadsToAnotherNetwork() {
    breaksConnection = true;
    assertThatThrownBy(() -> post(PEER)).hasMessageContaining("Connection broken");
    assertThatThrownBy(() -> post(PEER)).isInstanceOf(ApiException.class);
    assertThat(calls).hasValue(1);
  }

  @Test
  void theCertificateIsVerifiedOnEveryNetwork() throws Exception {
    NodeName other = new NodeName("other");
    topology.members.put(other, USUAL);
    topology.published.put(other, interfaces(2));
    usual.pull();
    assertThatThrownBy(() -> post(other)).hasMessageContaining("does not belong to node other");
  }

  @Test
  void anEarlierReleaseAndANodeThatHasLeftHaveOnlyTheirUsualAddress() throws Exception {
    usual.pull();
    topology.published.remove(PEER);
    assertThatThrownBy(() -> post(PEER))
        .hasMessageContaining("peer: Connection timed out")
        .isInstanceOfSatisfying(ApiException.class, e -> assertThat(e.status()).isEqualTo(595));
    routes.requireReachable(PEER, Optional.empty(), peer.port());
    topology.published.put(PEER, interfaces(2));
    topology.members.clear();
    assertThat(routes.forCall(PEER)).isEmpty();
  }

  @Test
  void aSilentMigrationNetworkIsRefusedButAClosedPortIsNot() throws Exception {
    storage.pull();
    usual.close();
    routes.requireReachable(PEER, Optional.empty(), peer.port());
    assertThatThrownBy(
            () -> routes.requireReachable(PEER, Optional.of("127.0.3.0/24"), peer.port()))
        .hasMessageContaining("node 'peer' is unreachable at 127.0.3.2");
  }

  @Test
  void migrationsUseACorosyncLinkLastWithALimitAndOneAtATime() throws Exception {
    ClusterPeers cluster = new MigrationCluster(null, nodes, null, null, routes);
    var insecure = new MigrationOptions(0, 100, Optional.empty()).encrypted(false);
    Callable<TransferRoute> migration =
        () -> cluster.route(PEER, Optional.empty(), TransferRoute.Purpose.MIGRATION, this);
    assertThat(migration.call().applyTo(insecure)).isEqualTo(insecure);
    usual.pull();
    assertThat(migration.call().applyTo(insecure))
        .isEqualTo(new MigrationOptions(0, 100, Optional.of("127.0.3.2/32")));
    Optional<String> link = Optional.of("127.0.2.2/32");
    assertThat(
            cluster
                .route(PEER, Optional.of("127.0.2.0/24"), TransferRoute.Purpose.MIGRATION, this)
                .applyTo(insecure))
        .as("the administrator's choice")
        .isEqualTo(insecure.over(link, 0));
    storage.close();
    FutureTask<TransferRoute> second = new FutureTask<>(migration);
    try (TransferRoute first = migration.call()) {
      assertThat(first.applyTo(insecure)).isEqualTo(new MigrationOptions(50_000_000, 100, link));
      assertThat(first.bytesPerSecond(1000)).isEqualTo(1000);
      assertThat(log.getLast())
          .isEqualTo(
              "node 'peer' is unreachable at 127.0.1.2: using its address 127.0.2.2/24, encrypted and limited to 48828 KiB/s to protect Corosync link 0");
      Thread.startVirtualThread(second);
      await().until(() -> log.getLast().startsWith("waiting for another migration"));
      assertThat(
              cluster
                  .route(PEER, Optional.empty(), TransferRoute.Purpose.REPLICATION, this)
                  .bytesPerSecond(0))
          .isEqualTo(6_250_000);
      assertThat(second).isNotDone();
    }
    second.get().close();
  }

  @Test
  void probesDoNotUseUpTheServersConnections() throws Exception {
    topology.members.put(PEER, "127.0.0.1");
    for (int i = 0; i < 1100; i++) {
      var unused = routes.forCall(PEER);
    }
    assertThat(post(PEER)).isEqualTo(1);
  }

  @Test
  void onlyARefusedConnectionShowsAClosedApi() throws Exception {
    assertThat(routes.isApiClosed(PEER)).isFalse();
    usual.pull();
    assertThat(routes.isApiClosed(PEER)).isFalse();
    usual.close();
    await().until(() -> routes.isApiClosed(PEER));
    topology.members.clear();
    assertThat(routes.isApiClosed(PEER)).isFalse();
  }
}
