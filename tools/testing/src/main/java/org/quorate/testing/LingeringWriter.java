package org.quorate.testing;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A process that looks like a VM's QEMU, and whose writes outlive it until the test completes them.
 * It needs no root.
 */
public final class LingeringWriter implements AutoCloseable {
  /** What {@link #overTcp} sends: more than its server's window, less than its own buffer. */
  public static final int BYTES = 12_000;

  private final Process process;
  private final List<ProcessHandle> requests;
  private final Optional<Socket> server;

  private LingeringWriter(Process process, Optional<Socket> server) throws IOException {
    if (process.getInputStream().read() < 0) {
      throw new IOException("the writer exited at its start");
    }
    this.process = process;
    this.requests = process.children().toList();
    this.server = server;
  }

  /** A child keeps the file's open description, as a request in the kernel does. */
  public static LingeringWriter onFile(Path pidFile, Path file) throws IOException {
    return new LingeringWriter(
        start(pidFile, "exec 3<>\"$2\"; sleep 600 >/dev/null &", file.toString()),
        Optional.empty());
  }

  /** It sends to a server that does not read, as QEMU's RBD client does to an unreachable OSD. */
  public static LingeringWriter overTcp(Path pidFile) throws IOException {
    try (ServerSocket listener = new ServerSocket()) {
      listener.setReceiveBufferSize(1024);
      listener.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0));
      Process process =
          start(
              pidFile,
              "exec 3<>/dev/tcp/127.0.0.1/$2; printf %" + BYTES + "s >&3;",
              Integer.toString(listener.getLocalPort()));
      return new LingeringWriter(process, Optional.of(listener.accept()));
    }
  }

  private static Process start(Path pidFile, String writes, String target) throws IOException {
    String script = writes + " echo; read -r; exec 3>&-; echo; read -r";
    Files.createDirectories(pidFile.resolveSibling(""));
    Process process =
        new ProcessBuilder(
                "bash",
                "-c",
                "exec -a qemu bash -c \"$@\"",
                "bash",
                script,
                "-pidfile",
                pidFile.toString(),
                target)
            .start();
    Files.writeString(pidFile, process.pid() + "\n");
    return process;
  }

  /** Its process ID. */
  public long pid() {
    return process.pid();
  }

  /** Makes the process close its file or connection and keep running. */
  public void unplug() throws IOException {
    process.getOutputStream().write('\n');
    process.getOutputStream().flush();
    if (process.getInputStream().read() < 0) {
      throw new IOException("the writer has exited");
    }
  }

  /** Kills the process without notice, and waits for its exit. */
  public void crash() {
    process.toHandle().destroyForcibly();
    awaitExit();
  }

  /** Waits until the process has exited. */
  public void awaitExit() {
    await().atMost(Patience.LIMIT).until(() -> !process.isAlive());
  }

  /**
   * The storage returns; call after the exit.
   *
   * @return whether a TCP server has received everything
   */
  public boolean complete() throws IOException {
    requests.forEach(ProcessHandle::destroyForcibly);
    if (server.isEmpty()) {
      return false;
    }
    try {
      return server.get().getInputStream().transferTo(OutputStream.nullOutputStream()) == BYTES;
    } catch (SocketException reset) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly();
    requests.forEach(ProcessHandle::destroyForcibly);
    if (server.isPresent()) {
      server.get().close();
    }
  }
}
