package org.quorate.testing.acme;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A server program that runs until it is closed. */
public final class LoopbackServer implements AutoCloseable {
  /** Below the ephemeral ports, which any client may take before the server listens. */
  private static final AtomicInteger NEXT_PORT =
      new AtomicInteger(20_000 + (int) (ProcessHandle.current().pid() % 100) * 100);

  private final Process process;

  /** Returns when the program listens on all the TCP ports. */
  public LoopbackServer(Path directory, List<String> command, int... ports) throws IOException {
    Path log = Files.createTempFile(directory, "server", ".log");
    // It must not outlive a killed test for long.
    List<String> limited = Stream.concat(Stream.of("timeout", "30m"), command.stream()).toList();
    process =
        new ProcessBuilder(limited)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    await()
        .until(() -> !process.isAlive() || IntStream.of(ports).allMatch(LoopbackServer::listens));
    if (!process.isAlive()) {
      throw new IOException(command + " has ended: " + Files.readString(log));
    }
  }

  public static int freePort() throws IOException {
    while (true) {
      try (ServerSocket socket =
          new ServerSocket(NEXT_PORT.getAndIncrement(), 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (java.net.BindException taken) {
        // Try the next one.
      }
    }
  }

  public static boolean listens(int port) {
    try (var _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return true;
    } catch (IOException refused) {
      return false;
    }
  }

  @Override
  public void close() {
    process.destroy();
    process.onExit().join();
  }
}
