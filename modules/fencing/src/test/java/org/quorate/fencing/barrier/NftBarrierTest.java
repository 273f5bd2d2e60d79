package org.quorate.fencing.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.containment.hold.WriteRoute;
import org.quorate.model.ServiceId;
import org.quorate.testing.Suite;

/** Real nftables and TCP connections, in the network namespace that a suite gives its tests. */
@Tag(Suite.HA)
class NftBarrierTest {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final ServiceId FIRST = ServiceId.parse("vm:100");
  private static final ServiceId SECOND = ServiceId.parse("ct:101");

  @TempDir Path dir;
  private KernelTree host;
  private HoldRecords records;
  private NftBarrier barrier;
  private final Deque<AutoCloseable> undo = new ArrayDeque<>();

  private record Link(Socket client, Socket server) {
    Set<WriteRoute> route() {
      return Set.of(
          new WriteRoute.Connection(
              (InetSocketAddress) client.getLocalSocketAddress(),
              (InetSocketAddress) client.getRemoteSocketAddress()));
    }

    void isBlocked() throws IOException {
      client.getOutputStream().write(1);
      server.setSoTimeout(200);
      assertThatThrownBy(server.getInputStream()::read).isInstanceOf(SocketTimeoutException.class);
    }

    void isOpen() throws IOException {
      client.getOutputStream().write(1);
      server.setSoTimeout((int) LIMIT.toMillis());
      assertThat(server.getInputStream().read()).isOne();
    }

    void wasAborted() {
      assertThatThrownBy(() -> client.getOutputStream().write(1))
          .isInstanceOf(SocketException.class);
    }
  }

  @BeforeEach
  void barrier() throws Exception {
    assertThat(sh("ip -oneline address show scope global")).as("a network of its own").isEmpty();
    host = new KernelTree(dir);
    records = HoldRecords.below(dir);
    barrier = new NftBarrier(records, dir, "inet");
    undo.push(() -> {
      barrier.unblock(FIRST);
      barrier.unblock(SECOND);
      assertThat(sh("nft list tables")).doesNotContain("quorate_barrier");
    });
  }

  @AfterEach
  void cleanUp() throws Exception {
    for (AutoCloseable step : undo) {
      step.close();
    }
  }

  private static String sh(String line) throws IOException, InterruptedException {
    return NetworkTools.output(List.of("bash", "-ec", line), "").strip();
  }

  private Link link(String address, int port) throws IOException {
    try (ServerSocket listener = new ServerSocket(port, 1, InetAddress.ofLiteral(address))) {
      Link link = new Link(new Socket(address, port), listener.accept());
      link.client.setSoLinger(true, 0);
      undo.addLast(link.client);
      undo.addLast(link.server);
      return link;
    }
  }

  private static void endOwner() {
    ProcessHandle.current()
        .children()
        .filter(child -> child.info().commandLine().orElse("").endsWith("nft --interactive"))
        .forEach(child -> {
          child.destroyForcibly();
          child.onExit().join();
        });
  }

  @Test
  void exactlyTheGuestsConnectionsAreBlockedAndOnlyThoseThatReconnectAreAborted() throws Exception {
    for (String address : List.of("127.0.0.1", "::1")) {
      Link nbd = link(address, 10809);
      Link osd = link(address, 6800);
      Link foreign = link(address, 6800);
      barrier.block(FIRST, nbd.route());
      barrier.block(FIRST, osd.route());
      nbd.isBlocked();
      osd.isBlocked();
      foreign.isOpen();
      barrier.unblock(FIRST);
      assertThat(barrier.blocks(FIRST)).isFalse();
      nbd.isOpen();
      osd.wasAborted();
      foreign.isOpen();
    }
  }

  @Test
  void aServerStaysBlockedUntilItsLastGuestIsDecided() throws Exception {
    Link nfs = link("::1", 2049);
    Set<WriteRoute> share = Set.of(host.nfs("/a", "::1", 2049));
    barrier.block(FIRST, share);
    String tables = sh("nft list tables");
    barrier.block(SECOND, share);
    barrier.unblock(FIRST);
    barrier.verify();
    assertThat(sh("nft list tables")).as("not replaced").isEqualTo(tables);
    nfs.isBlocked();
    link("127.0.0.1", 2049).isOpen();
    for (int port : Traffic.CLUSTER_PORTS) {
      link("::1", port).isOpen();
    }
    barrier.unblock(SECOND);
    nfs.wasAborted();
    link("::1", 2049).isOpen();
  }

  /** The SMB client leaves such a socket behind when it fails a write. */
  @Test
  void theDataOfAClosedSocketNeverArrives() throws Exception {
    Link link = link("127.0.0.1", 2049);
    barrier.block(FIRST, Set.of(host.nfs("/a", "127.0.0.1", 2049)));
    Link other = link("127.0.0.1", 10809);
    barrier.block(FIRST, other.route());
    for (Link one : List.of(link, other)) {
      one.isBlocked();
      one.client.setSoLinger(false, 0);
      one.client.close();
    }
    barrier.unblock(FIRST);
    for (Link one : List.of(link, other)) {
      one.server.setSoTimeout(2000);
      assertThatThrownBy(one.server.getInputStream()::read).isInstanceOf(IOException.class);
    }
  }

  @Test
  void cephsDaemonsKeepWorking() throws Exception {
    Link ofRoot = link("127.0.0.1", 6800);
    barrier.block(FIRST, Set.of(host.device("rbd0")));
    ofRoot.isOpen();
    barrier.unblock(FIRST);
    ofRoot.isOpen();
    barrier.block(FIRST, Set.of(host.mount("/a", "fuse.ceph-fuse", "user_id=0")));
    ofRoot.isBlocked();
    undo.push(new ServerSocket(6801, 1, InetAddress.ofLiteral("127.0.0.1")));
    sh("setpriv --reuid 64045 bash -c ': >/dev/tcp/127.0.0.1/6801'");
  }

  @Test
  void neitherAFlushNorTheDaemonsDeathOpensIt() throws Exception {
    Link link = link("127.0.0.1", 10809);
    barrier.block(FIRST, link.route());
    for (String what : List.of("ruleset", "table inet quorate_barrier")) {
      sh("nft flush " + what);
      link.isBlocked();
      barrier.verify();
      endOwner();
      link.isBlocked();
      barrier = new NftBarrier(records, dir, "inet");
      assertThat(barrier.blocks(FIRST)).isTrue();
      barrier.verify();
    }
    endOwner();
    barrier = new NftBarrier(records, dir, "inet");
    barrier.unblock(FIRST);
    link.isOpen();
  }

  @Test
  void aPacketThatWaitsBelowTheRulesPreventsTheProof() throws Exception {
    Link link = link("127.0.0.1", 10809);
    sh("tc qdisc add dev lo root tbf rate 8bit burst 200 limit 10000");
    try {
      link.client.setTcpNoDelay(true);
      for (int packet = 0; packet < 5; packet++) {
        link.client.getOutputStream().write(new byte[100]);
      }
      assertThatThrownBy(() -> barrier.block(FIRST, link.route()))
          .hasMessageContaining("still queued");
      assertThatThrownBy(barrier::verify).hasMessageContaining("still queued");
    } finally {
      sh("tc qdisc delete dev lo root");
    }
    barrier.block(FIRST, link.route());
  }

  @Test
  void packetsThatWaitForANeighbourAreDiscarded() throws Exception {
    sh("ip link add near type veth peer far");
    undo.push(() -> sh("ip link delete near"));
    sh("ip address add 192.0.2.1/24 dev near; ip link set near up; ip link set far up");
    sh("ip ntable change name arp_cache dev near mcast_probes 1000");
    SocketChannel client = SocketChannel.open();
    undo.push(client);
    client.configureBlocking(false);
    client.connect(new InetSocketAddress("192.0.2.2", 2049));
    assertThat(sh("ip neighbour show dev near")).contains("INCOMPLETE");
    barrier.block(FIRST, Set.of(host.nfs("/a", "192.0.2.2", 2049)));
    assertThat(sh("ip neighbour show dev near")).doesNotContain("INCOMPLETE");
  }

  @Test
  void aRouteThatCannotBeBlockedChangesNothing() throws Exception {
    Set<WriteRoute> routes = Set.of(host.device("rbd0"), host.device("sda"));
    assertThatThrownBy(() -> barrier.block(FIRST, routes)).hasMessageContaining("sda");
    assertThat(barrier.blocks(FIRST)).isFalse();
    NftBarrier failing = new NftBarrier(records, dir, "no such family");
    failing.verify();
    failing.unblock(FIRST);
  }

  @Test
  void manyGuestsAreBlockedAndUnblockedAtOnce() throws Exception {
    List<Link> links = new ArrayList<>();
    List<Callable<Boolean>> blocks = new ArrayList<>();
    for (int id = 200; id < 300; id++) {
      ServiceId guest = ServiceId.parse("vm:" + id);
      records.begin(guest);
      Set<WriteRoute> routes = new HashSet<>();
      for (int port = 6800; port < 6810; port++) {
        links.add(link("127.0.0.1", port));
        routes.addAll(links.getLast().route());
      }
      blocks.add(() -> {
        barrier.block(guest, routes);
        return barrier.blocks(guest);
      });
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      assertThat(threads.invokeAll(blocks)).allMatch(Future::resultNow);
    }
    links.getFirst().isBlocked();
    links.getLast().isBlocked();
    String tables = sh("nft list tables");
    for (HoldRecords.Hold hold : records.all().subList(0, 99)) {
      barrier.unblock(hold.guest());
    }
    assertThat(sh("nft list tables")).as("not replaced for each").isEqualTo(tables);
    barrier.verify();
    links.getFirst().wasAborted();
    links.getLast().isBlocked();
    barrier.unblock(records.all().getLast().guest());
    links.forEach(Link::wasAborted);
  }

  @Test
  void onlyWhatTheRoutesStorageAcknowledgesIsCounted() throws Exception {
    Link storage = link("127.0.0.1", 10809);
    Link foreign = link("127.0.0.1", 10810);
    long before = barrier.acknowledgedBytes(storage.route());
    foreign.client.getOutputStream().write(new byte[3_000]);
    storage.client.getOutputStream().write(new byte[5_000]);
    await().until(() -> barrier.acknowledgedBytes(storage.route()) == before + 5_000);
  }
}
