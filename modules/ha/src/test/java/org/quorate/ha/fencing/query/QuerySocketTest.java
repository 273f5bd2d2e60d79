package org.quorate.ha.fencing.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.lease.SelfFencing;

class QuerySocketTest {
  private static final byte[] KEY = {1, 2, 3};
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  private final AtomicLong nowMs = new AtomicLong(1_000);
  private final AtomicInteger asked = new AtomicInteger();

  private QuerySocket node(int id, byte[] key) throws IOException {
    Supplier<SelfFencing> own =
        () -> {
          asked.incrementAndGet();
          return SelfFencing.DONE;
        };
    QuerySocket socket =
        new QuerySocket(new InetSocketAddress(LOOPBACK, 0), own, nowMs::get, () -> {});
    socket.identify(id, key);
    return socket;
  }

  private static List<InetSocketAddress> at(QuerySocket node) {
    return NodeAddresses.parse(NodeAddresses.text(node.port(), List.of(LOOPBACK)));
  }

  @Test
  void anAnswerCountsBrieflyFromItsQuestion() throws IOException {
    try (QuerySocket one = node(1, KEY);
        QuerySocket two = node(2, KEY)) {
      one.ask(2, at(two));
      await().until(() -> one.answerOf(2).isPresent());
      assertThat(one.answerOf(2)).contains(new QuerySocket.Answer(SelfFencing.DONE, 1_000));
      nowMs.addAndGet(SelfFencing.VALID_MS);
      assertThat(one.answerOf(2)).isEmpty();
    }
  }

  @Test
  void otherNodesOtherClustersAndEarlierDaemonsAreIgnored() throws IOException {
    try (QuerySocket one = node(1, KEY);
        QuerySocket two = node(2, KEY);
        QuerySocket stranger = node(1, new byte[] {9});
        DatagramSocket late = new DatagramSocket(0, LOOPBACK)) {
      one.ask(3, at(two));
      stranger.ask(2, at(two));
      byte[] old = new Datagram(Datagram.Kind.DONE, 2, 7, nowMs.get()).encode(Datagram.key(KEY));
      late.send(new DatagramPacket(old, old.length, at(one).getFirst()));
      one.ping(2, at(two));
      await().until(() -> one.reached(2, 1_000));
      assertThat(asked).hasValue(0);
      assertThat(one.answerOf(2)).isEmpty();
    }
  }

  @Test
  void everyChangedBitAndLengthIsRefused() {
    var key = Datagram.key(KEY);
    Datagram sent = new Datagram(Datagram.Kind.PENDING, 2, 7, 1_000);
    byte[] bytes = sent.encode(key);
    assertThat(Datagram.decode(bytes, key)).contains(sent);
    for (int bit = 0; bit < 8 * bytes.length; bit++) {
      byte[] changed = bytes.clone();
      changed[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThat(Datagram.decode(changed, key)).isEmpty();
      assertThat(Datagram.decode(Arrays.copyOf(bytes, bit), key).isPresent())
          .isEqualTo(bit == bytes.length);
    }
  }

  @Test
  void publishedAddressesAreNeverResolved() {
    assertThat(NodeAddresses.parse("5413 192.0.2.1 2001:db8::1")).hasSize(2);
    for (String invalid : List.of("", "x", "5413 localhost", "99999 192.0.2.1", "5413  ")) {
      assertThat(NodeAddresses.parse(invalid)).as(invalid).isEmpty();
    }
  }
}
