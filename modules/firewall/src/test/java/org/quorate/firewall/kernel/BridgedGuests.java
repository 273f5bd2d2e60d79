package org.quorate.firewall.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.quorate.firewall.nft.SampleRules;
import org.quorate.linux.process.Program;
import org.quorate.testing.Patience;

/** A bridge with the host 192.0.2.1, and the guests 192.0.2.100 and 192.0.2.101. */
final class BridgedGuests {
  static final int HOST = 1;
  static final int PATIENCE_MS = (int) Patience.LIMIT.toMillis();

  private BridgedGuests() {}

  static void create() throws Exception {
    assertThat(shell("ip -o link show up")).as("a new network namespace").isEmpty();
    shell(
        "mount -t tmpfs run /run; ip link set lo up; ip netns attach 1 $$; ip link add vmbr0"
            + " address 02:00:00:00:00:01 up type bridge; ip address add 192.0.2.1/24 dev vmbr0");
    add(100, "vmbr0", "192.0.2.100");
    add(101, "vmbr0", "192.0.2.101");
  }

  static void add(int guest, String bridge, String address) throws Exception {
    shell(
        """
        ip netns add %1$d
        ip link add tap%1$di0 up master %3$s type veth peer name eth0 netns %1$d
        ip -n %1$d address add %4$s/24 dev eth0
        ip -n %1$d link set eth0 address %2$s up
        until bridge link show dev tap%1$di0 | grep -q forwarding; do sleep 0.1; done
        """
            .formatted(guest, SampleRules.mac(guest), bridge, address));
  }

  static String shell(String script) throws Exception {
    Program.Result result = Program.run(List.of("sh", "-ec", script), Patience.LIMIT);
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return result.output();
  }

  static InetSocketAddress address(int machine, int port) {
    return new InetSocketAddress("192.0.2." + machine, port);
  }

  static DatagramSocket udp(int machine, int port) throws Exception {
    return inside(machine, () -> new DatagramSocket(address(machine, port)));
  }

  static DatagramSocket udp(int machine, String address, int port) throws Exception {
    return inside(machine, () -> new DatagramSocket(new InetSocketAddress(address, port)));
  }

  static void send(DatagramSocket from, DatagramSocket to, int bytes) throws IOException {
    from.send(new DatagramPacket(new byte[bytes], bytes, to.getLocalSocketAddress()));
  }

  static boolean receives(DatagramSocket socket, int waitMs) throws IOException {
    socket.setSoTimeout(waitMs);
    try {
      socket.receive(new DatagramPacket(new byte[1], 1));
      return true;
    } catch (SocketTimeoutException none) {
      return false;
    }
  }

  static void assertPasses(DatagramSocket from, DatagramSocket to, int bytes) throws IOException {
    send(from, to, bytes);
    assertThat(receives(to, PATIENCE_MS)).as("arrives").isTrue();
  }

  static void assertDropped(DatagramSocket from, DatagramSocket to, int bytes) throws IOException {
    send(from, to, bytes);
    assertThat(receives(to, 300)).as("arrives").isFalse();
  }

  /** A socket stays in the namespace of the thread that has created it. */
  static <T> T inside(int machine, Callable<T> work) throws Exception {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread.ofPlatform()
        .start(() -> {
          try (Arena arena = Arena.ofConfined()) {
            int namespace = call("open", arena.allocateFrom("/run/netns/" + machine).address());
            assertThat(call("setns", namespace)).isZero();
            result.complete(work.call());
          } catch (Throwable failed) {
            result.completeExceptionally(failed);
          }
        });
    return result.get();
  }

  private static int call(String function, long argument) throws Throwable {
    Linker linker = Linker.nativeLinker();
    return (int)
        linker
            .downcallHandle(
                linker.defaultLookup().findOrThrow(function),
                FunctionDescriptor.of(
                    ValueLayout.JAVA_INT, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT))
            .invokeExact(argument, 0);
  }
}
