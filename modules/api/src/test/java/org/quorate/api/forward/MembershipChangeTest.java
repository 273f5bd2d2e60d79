package org.quorate.api.forward;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.Caller;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.api.rest.TestNode;
import org.quorate.model.NodeName;

/** Requests to a node that fails or reboots; a relay stands for its kernel. */
class MembershipChangeTest {
  private final CountDownLatch received = new CountDownLatch(1);
  private final CountDownLatch mayAnswer = new CountDownLatch(1);
  private final AtomicInteger boots = new AtomicInteger();

  private TestNode peer;
  private ServerSocket relay;
  private HttpsNodes nodes;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    Handler slow =
        call -> {
          received.countDown();
          mayAnswer.await();
          return "done";
        };
    MethodSet methods = () -> List.of(method("quick", call -> "done"), method("slow", slow));
    peer = new TestNode("peer", directory.resolve("pve"), directory, methods);
    relay = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    var address = new HttpsNodes.Address("127.0.0.1", relay.getLocalPort());
    nodes = new HttpsNodes(peer.tls, name -> Optional.of(address));
    Thread.startVirtualThread(this::accept);
  }

  @AfterEach
  void stop() throws IOException {
    mayAnswer.countDown();
    relay.close();
    peer.close();
  }

  private static Method method(String name, Handler handler) {
    return new Method(
        Verb.POST, "/" + name, "Test.", Parameters.none(), Permission.rootOnly(), handler);
  }

  private void accept() {
    try {
      while (true) {
        Socket client = relay.accept();
        Socket server = new Socket(InetAddress.getLoopbackAddress(), peer.port());
        int boot = boots.get();
        Thread.startVirtualThread(() -> copy(client, server, boot));
        Thread.startVirtualThread(() -> copy(server, client, boot));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  /** A connection from before a reboot looks open until data arrives on it. */
  private void copy(Socket from, Socket to, int boot) {
    try (from;
        to) {
      byte[] data = new byte[4096];
      for (int n; (n = from.getInputStream().read(data)) > 0 && boots.get() == boot; ) {
        to.getOutputStream().write(data, 0, n);
      }
    } catch (IOException closed) {
      // The other direction has ended.
    }
  }

  private @Nullable Object post(String name) {
    return nodes.ask(peer.name, new Request(Verb.POST, "/" + name, Map.of(), Caller.LOCAL_ROOT));
  }

  private CompletableFuture<String> pendingRequest() throws InterruptedException {
    var pending =
        CompletableFuture.supplyAsync(
            () -> String.valueOf(post("slow")), Thread::startVirtualThread);
    var unused = pending.whenComplete((_, _) -> received.countDown());
    received.await();
    assertThat(pending).isNotDone();
    return pending;
  }

  @Test
  void aNodeThatRebootedWithoutLeavingIsReachedOnANewConnection() {
    assertThat(post("quick")).isEqualTo("done");
    boots.incrementAndGet();
    assertThatThrownBy(() -> post("quick")).hasMessageContaining("Connection broken");

    assertThat(post("quick")).isEqualTo("done");
    boots.incrementAndGet();
    nodes.membershipChanged(List.of());
    assertThat(post("quick")).isEqualTo("done");
  }

  @Test
  void aPendingRequestSurvivesTheLossOfAnotherNode() throws Exception {
    var pending = pendingRequest();
    nodes.membershipChanged(List.of(new NodeName("other")));
    mayAnswer.countDown();
    assertThat(pending.get()).isEqualTo("done");
  }

  @Test
  void aPendingRequestEndsWhenItsNodeLeavesAfterAnEarlierChange() throws Exception {
    var pending = pendingRequest();
    nodes.membershipChanged(List.of());
    nodes.membershipChanged(List.of(peer.name));
    assertThatThrownBy(pending::get).hasMessageContaining("Connection broken");
    assertThat(post("quick")).isEqualTo("done");
  }
}
