package org.quorate.guest.network;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.quorate.linux.kernel.SystemCalls;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/**
 * A client on one of the {@link IsolatedBridges}. It is a thread in a network namespace whose only
 * interface is a port of that bridge, so it cannot reach a host elsewhere that has the same
 * address. The namespace and the port end with the thread, also in a crash.
 */
public final class IsolatedClient {
  private static final MethodHandle UNSHARE =
      SystemCalls.call("unshare", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
  private static final int CLONE_NEWNET = 0x4000_0000;
  private static final String DEVICE = "probe";
  private static final Duration LIMIT = Duration.ofSeconds(10);

  /** For a guest to answer ARP or a neighbor solicitation. */
  private static final Duration ANSWER_TIME = Duration.ofMillis(200);

  private static final int CANDIDATES = 16;
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Opens its sockets on the calling thread, and starts no other. */
  @FunctionalInterface
  public interface Work {
    void run() throws IOException;
  }

  private IsolatedClient() {}

  /**
   * @param server the only address that the client can reach
   * @param taken addresses of guests that may not be up yet
   */
  public static void run(String bridge, InetAddress server, Set<InetAddress> taken, Work work)
      throws IOException, InterruptedException {
    if (!IsolatedBridges.isOne(bridge)) {
      throw new IllegalArgumentException("not an isolated bridge: " + bridge);
    }
    ExecutorService thread =
        Executors.newSingleThreadExecutor(
            Thread.ofPlatform().daemon().name("isolated client").factory());
    try {
      String id = await(thread.submit(IsolatedClient::enterNamespace));
      String port = "qp" + HexFormat.of().toHexDigits(RANDOM.nextInt());
      IsolatedBridges.run(
          "ip", "link", "add", "name", port, "type", "veth", "peer", "name", DEVICE, "netns", id);
      try {
        HostIsolation.require(port);
        IsolatedBridges.run("ip", "link", "set", "dev", port, "master", bridge, "up");
        configure(id, server, taken);
        var unused =
            await(
                thread.submit(() -> {
                  // An executor replaces a thread that has died, with one in the host's
                  // namespace.
                  if (!threadId().equals(id)) {
                    throw new IllegalStateException("the isolated thread has ended");
                  }
                  work.run();
                  return true;
                }));
      } finally {
        IsolatedBridges.run("ip", "link", "delete", "dev", port);
      }
    } finally {
      thread.shutdownNow();
    }
  }

  /** Takes a free address next to the server's, which the server reaches without a gateway. */
  private static void configure(String id, InetAddress server, Set<InetAddress> taken)
      throws IOException, InterruptedException {
    List<InetAddress> free = new ArrayList<>(neighbors(server));
    free.removeAll(taken);
    StringBuilder ask =
        new StringBuilder(
            "link set dev " + DEVICE + " addrgenmode none\nlink set dev " + DEVICE + " up\n");
    // The kernel needs an address to ask. ARP does not use one of this scope, and sends 0.0.0.0.
    String first =
        server instanceof Inet4Address
            ? "169.254.113.1/32 dev %s scope host"
            : "fe80::71:1/64 dev %s nodad";
    ask.append("address add ").append(first.replace("%s", DEVICE)).append('\n');
    free.forEach(address ->
        ask.append(
            "neighbor add " + address.getHostAddress() + " dev " + DEVICE + " nud none use\n"));
    var unused = inside(id, ask.toString());
    Thread.sleep(ANSWER_TIME);
    for (String line :
        inside(id, "neighbor show\n").lines().filter(row -> row.contains(" lladdr ")).toList()) {
      free.remove(InetAddress.ofLiteral(line.substring(0, line.indexOf(' '))));
    }
    if (free.isEmpty()) {
      throw new ExplainedIOException(
          Message.of(
              "recovery.no-free-address",
              "no address next to {address} is free for the check: use the check 'agent'",
              server.getHostAddress()));
    }
    unused =
        inside(
            id,
            "address add %s dev %s%s\nroute add %s dev %2$s\n"
                .formatted(
                    free.getFirst().getHostAddress(),
                    DEVICE,
                    server instanceof Inet4Address ? "" : " nodad",
                    server.getHostAddress()));
  }

  /** The nearest first; none is the first or last address of any subnet. */
  static List<InetAddress> neighbors(InetAddress server) throws IOException {
    List<InetAddress> found = new ArrayList<>();
    for (int distance = 1; found.size() < CANDIDATES; distance++) {
      byte[] address = server.getAddress();
      address[address.length - 1] ^= (byte) distance;
      int low = address[address.length - 1] & 3;
      if (low == 1 || low == 2) {
        found.add(InetAddress.getByAddress(address));
      }
    }
    return found;
  }

  private static String inside(String id, String commands)
      throws IOException, InterruptedException {
    return IsolatedBridges.run(
        List.of("nsenter", "--target", id, "--net", "ip", "-batch", "-"), commands);
  }

  /** Returns the thread's ID. */
  private static String enterNamespace() throws IOException {
    int errno;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(Linker.Option.captureStateLayout());
      errno = (int) UNSHARE.invokeExact(state, CLONE_NEWNET) < 0 ? SystemCalls.errno(state) : 0;
    } catch (Throwable t) {
      throw SystemCalls.impossible(t);
    }
    if (errno != 0) {
      throw new IOException("cannot create a network namespace: errno " + errno);
    }
    return threadId();
  }

  private static String threadId() throws IOException {
    return String.valueOf(Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName());
  }

  private static <T> T await(Future<T> result) throws IOException, InterruptedException {
    try {
      return result.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException failed) {
      throw new ExplainedIOException(
          ErrorText.message(Objects.requireNonNullElse(failed.getCause(), failed)), failed);
    } catch (TimeoutException silent) {
      throw new ExplainedIOException(
          Message.of("recovery.check-timeout", "no answer within {seconds} s", LIMIT.toSeconds()),
          silent);
    }
  }
}
