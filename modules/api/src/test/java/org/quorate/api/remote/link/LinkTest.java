package org.quorate.api.remote.link;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.access.users.UserEntry;
import org.quorate.api.ApiException;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.bulk.RootRequests;
import org.quorate.api.remote.plans.TestLinkDialer;
import org.quorate.api.rest.TestNode;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.remote.pairing.Endpoint;
import org.quorate.remote.pairing.PeerAddress;
import org.quorate.remote.pairing.Pin;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.Tunnel;
import org.quorate.tree.remote.TunnelPump;
import org.quorate.tree.remote.Tunnels;

/** Calls and tunnels into a cluster of two nodes. */
@Timeout(300)
class LinkTest {
  private static final RemoteName REMOTE = new RemoteName("west");
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final AtomicInteger CALLS = new AtomicInteger();
  private static final AtomicInteger TOKENS = new AtomicInteger();
  private static final Semaphore ANSWER = new Semaphore(0);
  private static final String PEER_PATH = "/cluster/remote-peer/name";
  private static final Set<String> WITHOUT_QUORUM = ConcurrentHashMap.newKeySet();
  private static final Map<String, Integer> FAILING = new ConcurrentHashMap<>();
  private static final List<String> EXECUTED = new CopyOnWriteArrayList<>();

  @TempDir private static Path directory;
  private static TestNode one;
  private static TestNode two;
  private static ClusterKeys keys;

  private final UserId token = UserId.ROOT.withToken("peer" + TOKENS.incrementAndGet());
  private final Peer peer = new Peer(REMOTE, token.toString());
  private final RemoteClient client = client(token, one, two);

  @BeforeAll
  static void start() throws IOException {
    MethodSet slow =
        () ->
            List.of(
                new Method(
                    Verb.POST,
                    "/slow",
                    "Waits.",
                    Parameters.none(),
                    Permission.anyUser(),
                    _ -> {
                      CALLS.incrementAndGet();
                      ANSWER.acquire();
                      return null;
                    }));
    one = new TestNode("one", directory.resolve("pve"), directory, slow, peerMethod("one"));
    two = new TestNode("two", directory.resolve("pve"), directory, slow, peerMethod("two"));
    one.peers.put(two.name, two.address());
    keys = new ClusterKeys(directory.resolve("pve"));
  }

  /** Answers with the node's name. */
  private static MethodSet peerMethod(String node) {
    Handler name =
        _ -> {
          EXECUTED.add(node);
          if (FAILING.containsKey(node)) {
            throw new ApiException(FAILING.get(node), Message.verbatim("it has failed"));
          }
          return node;
        };
    Method method =
        new Method(Verb.POST, PEER_PATH, "Names.", Parameters.none(), Permission.anyUser(), name);
    return new PeerQuorum(() -> !WITHOUT_QUORUM.contains(node)).guard(() -> List.of(method));
  }

  @AfterEach
  void heal() {
    WITHOUT_QUORUM.clear();
    FAILING.clear();
    EXECUTED.clear();
  }

  @AfterAll
  static void stop() {
    one.close();
    two.close();
  }

  private static RemoteClient client(UserId token, TestNode... nodes) {
    Secret secret =
        one.access
            .tokens()
            .create(
                UserId.ROOT,
                token.token(),
                _ -> new UserEntry.Token(token, 0, false, ""),
                UserId.ROOT)
            .secret();
    try {
      return new RemoteClient(
          REMOTE,
          new Endpoint(
              Stream.of(nodes).map(node -> new PeerAddress("localhost", node.port())).toList(),
              new Pin(Pin.Kind.AUTHORITY, Fingerprint.of(keys.readCaCertificate()).value()),
              Secret.of(token + "=" + secret.reveal())));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The client enters at the first node. */
  static Stream<String> nodes() {
    return Stream.of("one", "two");
  }

  private static TestNode node(String name) {
    return name.equals("one") ? one : two;
  }

  private static byte[] data() {
    byte[] data = new byte[3_000_001];
    new Random(1).nextBytes(data);
    return data;
  }

  private static <T> Future<T> async(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  @Test
  void aTunnelForTheNodesAdmitsANodeAndNoRemote() throws Exception {
    Tunnels.Server echo = tunnel -> tunnel.output().write(tunnel.input().readAllBytes());
    try (Tunnels.Offer offer = two.tunnels.offerToNodes(echo);
        Tunnel tunnel =
            new TestLinkDialer(new RootRequests(_ -> offer.ticket().reveal()), one.others::tunnel)
                .open(two.name)) {
      tunnel.output().write(7);
      tunnel.output().close();
      assertThat(tunnel.input().readAllBytes()).containsExactly(7);
      assertThatThrownBy(() -> client.tunnel(two.name, offer.ticket()))
          .hasMessageContaining("no tunnel is offered");
    }
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void dataArrivesInBothDirectionsAlthoughEachSideClosesAtOnce(String name) throws Exception {
    byte[] data = data();
    Tunnels.Server echo = tunnel -> tunnel.output().write(tunnel.input().readAllBytes());
    try (Tunnels.Offer offer = node(name).tunnels.offer(peer, echo);
        Tunnel tunnel = client.tunnel(node(name).name, offer.ticket())) {
      tunnel.output().write(data);
      tunnel.output().close();
      assertThat(tunnel.input().readAllBytes()).isEqualTo(data);
    }

    CompletableFuture<byte[]> arrived = new CompletableFuture<>();
    try (Tunnels.Offer offer =
        node(name).tunnels.offer(peer, tunnel -> arrived.complete(tunnel.input().readAllBytes()))) {
      try (Tunnel tunnel = client.tunnel(node(name).name, offer.ticket())) {
        tunnel.output().write(data);
      }
      assertThat(arrived.get()).isEqualTo(data);
    }
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void aTunnelBreaksWhenItsTokenIsReplaced(String name) throws Exception {
    CompletableFuture<IOException> failure = new CompletableFuture<>();
    Tunnels.Server reader =
        tunnel -> {
          try {
            tunnel.output().write(1);
            tunnel.input().readAllBytes();
          } catch (IOException broken) {
            failure.complete(broken);
          }
        };
    try (Tunnels.Offer offer = node(name).tunnels.offer(peer, reader);
        Tunnel tunnel = client.tunnel(node(name).name, offer.ticket())) {
      assertThat(tunnel.input().read()).isOne();
      var unused = one.access.tokens().regenerate(token);

      assertThatThrownBy(() -> tunnel.input().read()).hasMessageContaining("was lost");
      assertThat(failure.get()).hasMessageMatching(".*(revoked|was lost)");
    }
  }

  @ParameterizedTest
  @MethodSource("nodes")
  void aTicketIsOnlyForItsPeerAndEndsWithItsOffer(String name) throws Exception {
    NodeName node = node(name).name;
    Semaphore written = new Semaphore(0);
    Tunnels.Offer offer =
        node(name)
            .tunnels
            .offer(
                peer,
                tunnel -> {
                  tunnel.output().write(1);
                  written.release();
                  tunnel.input().readAllBytes();
                });
    RemoteClient other = client(UserId.ROOT.withToken("other-" + name), one);
    assertThatThrownBy(() -> other.tunnel(node, offer.ticket()))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("no tunnel is offered");

    try (Tunnel tunnel = client.tunnel(node, offer.ticket())) {
      assertThat(tunnel.input().read()).isOne();
      // The byte can arrive before its write returns, and closing during a write breaks a tunnel.
      written.acquire();
      offer.close();
      assertThat(tunnel.input().read()).isNegative();
    }
    assertThatThrownBy(() -> client.tunnel(node, offer.ticket()))
        .hasMessageContaining("no tunnel is offered");
  }

  @Test
  void thePeersTunnelsAreLimited() throws Exception {
    for (int i = 1; i < TunnelOffers.MAX_PER_ACCOUNT; i++) {
      one.tunnels.reserve(peer.account());
    }
    try (Tunnels.Offer offer = one.tunnels.offer(peer, tunnel -> tunnel.input().readAllBytes())) {
      try (Tunnel _ = client.tunnel(one.name, offer.ticket())) {
        assertThatThrownBy(() -> client.tunnel(one.name, offer.ticket()))
            .hasMessageContaining("too many tunnels");
      }
      await()
          .ignoreException(Refused.class)
          .untilAsserted(() -> client.tunnel(one.name, offer.ticket()).close());
    }
  }

  @Test
  void aPumpConnectsALocalSocket() throws Exception {
    UnixDomainSocketAddress address = UnixDomainSocketAddress.of(directory.resolve("local.sock"));
    try (ServerSocketChannel local =
            ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(address);
        Tunnels.Offer offer =
            one.tunnels.offer(peer, tunnel -> TunnelPump.run(tunnel, SocketChannel.open(address)));
        Tunnel tunnel = client.tunnel(one.name, offer.ticket())) {
      Future<Long> echoed =
          async(() -> {
            try (SocketChannel socket = local.accept()) {
              return Channels.newInputStream(socket).transferTo(Channels.newOutputStream(socket));
            }
          });
      Future<byte[]> answer = async(() -> tunnel.input().readAllBytes());
      byte[] data = data();
      tunnel.output().write(data);
      tunnel.output().close();

      assertThat(answer.get()).isEqualTo(data);
      assertThat(echoed.get()).isEqualTo(data.length);
    }
  }

  @Test
  void aCallWithoutAnAnswerIsNotRepeatedAtTheNextAddress() throws Exception {
    client.call("GET", "/access/permissions", Map.of(), LIMIT);
    assertThatThrownBy(() -> client.call("POST", "/slow", Map.of(), Duration.ofSeconds(1)))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("did not answer (localhost:" + one.port() + ": timed out)");
    await().until(() -> CALLS.get() > 0);
    ANSWER.release(2);

    client.call("POST", "/slow", Map.of(), LIMIT);
    assertThat(CALLS).hasValue(2);
  }

  @Test
  void aNodeWithoutQuorumPassesTheCallToTheNextAddress() throws Exception {
    WITHOUT_QUORUM.add("one");
    assertThat(client.call("POST", PEER_PATH, Map.of(), LIMIT).asString()).isEqualTo("two");

    WITHOUT_QUORUM.add("two");
    assertThatThrownBy(() -> client.call("POST", PEER_PATH, Map.of(), LIMIT))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll(
            "is unreachable",
            one.port() + ": the node has no quorum",
            two.port() + ": the node has no quorum");
    assertThat(EXECUTED).containsExactly("two");
  }

  @ParameterizedTest
  @ValueSource(ints = {401, 500, 503})
  void afterTheFailureOfANodeOnlyTheNextCallGoesElsewhere(int status) throws Exception {
    FAILING.put("one", status);

    assertThatThrownBy(() -> client.call("POST", PEER_PATH, Map.of(), LIMIT))
        .isInstanceOf(status == 503 ? IOException.class : Refused.class);
    assertThat(EXECUTED).containsExactly("one");

    assertThat(client.call("POST", PEER_PATH, Map.of(), LIMIT).asString()).isEqualTo("two");
  }

  @Test
  void thePinOfTheAuthorityHoldsForANodeWithACustomCertificate() throws Exception {
    ClusterKeys foreign = new ClusterKeys(Files.createDirectory(directory.resolve("foreign")));
    foreign.ensure(two.name, List.of("127.0.0.1"), Instant.now());
    Files.copy(foreign.certificate(two.name), directory.resolve("pve/nodes/two/pveproxy-ssl.pem"));
    Files.copy(foreign.key(two.name), directory.resolve("pve/nodes/two/pveproxy-ssl.key"));
    assertThat(two.tls.reload()).isTrue();
    Endpoint second = client.endpoint().at(List.of(new PeerAddress("localhost", two.port())));
    Pin custom =
        new Pin(Pin.Kind.CERTIFICATE, Fingerprint.of(foreign.readCertificate(two.name)).value());

    for (Pin pin : List.of(second.pin(), custom)) {
      try (RemoteClient pinned =
              new RemoteClient(REMOTE, new Endpoint(second.addresses(), pin, second.token()));
          Tunnels.Offer offer = two.tunnels.offer(peer, tunnel -> tunnel.output().write(7));
          Tunnel tunnel = pinned.tunnel(two.name, offer.ticket())) {
        assertThat(pinned.call("GET", "/access/permissions", Map.of(), LIMIT).has("/")).isTrue();
        assertThat(tunnel.input().read()).isEqualTo(7);
      }
    }
  }

  @Test
  void aSilentLinkEndsABlockedWrite() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket socket = new Socket(server.getInetAddress(), server.getLocalPort());
        Socket _ = server.accept();
        Tunnel tunnel = FramedTunnel.over(socket, socket, Duration.ofMillis(300))) {
      byte[] data = data();
      assertThatThrownBy(
              () -> {
                for (int i = 0; i < 100; i++) {
                  tunnel.output().write(data);
                }
              })
          .hasMessageContaining("the link to the other cluster is down");
    }
  }

  @Test
  void anIdleTunnelSendsHeartbeatsAndRefusesAnOversizedFrame() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket socket = new Socket(server.getInetAddress(), server.getLocalPort());
        Socket far = server.accept();
        Tunnel tunnel = FramedTunnel.over(socket, socket, Duration.ofSeconds(10))) {
      assertThat(new DataInputStream(far.getInputStream()).readInt()).isZero();

      new DataOutputStream(far.getOutputStream()).writeInt(Integer.MAX_VALUE);
      assertThatThrownBy(() -> tunnel.input().read()).hasMessageContaining("was lost");
    }
  }
}
