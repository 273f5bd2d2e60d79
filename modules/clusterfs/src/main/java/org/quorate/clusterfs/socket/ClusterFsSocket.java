package org.quorate.clusterfs.socket;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import jdk.net.ExtendedSocketOptions;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.client.Lines;
import org.quorate.model.InvalidInput;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The socket server for requests and watch streams. It serves only processes of the daemon's own
 * user (root): the file mode enforces that, and the kernel's peer credentials are checked as well.
 */
public final class ClusterFsSocket implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterFsSocket.class);

  /** Far above the node's daemons and commands, and one for each task of the API. */
  static final int CONNECTIONS_MAX = 512;

  private final Path path;
  private final ServerSocketChannel server;
  private final UserPrincipal owner;
  private final NodeRequests node;
  private final String nodeName;
  private final SocketRequests requests;
  private final RepeatedLines repeated = new RepeatedLines();
  private final ThreadAuthors announcements;
  private final NodeBatches batches;
  private final ThreadFactory threads;
  private final Semaphore connections = new Semaphore(CONNECTIONS_MAX);
  private final Semaphore waitingBatches = new Semaphore(BatchStream.WAITING_MAX);
  private final Set<SocketChannel> open = ConcurrentHashMap.newKeySet();
  private final Set<Watcher> watchers = ConcurrentHashMap.newKeySet();

  /**
   * Keeps a new watcher's first state from overtaking a later one. The watcher would keep the old
   * state until the next membership change.
   */
  private final Object infoOrder = new Object();

  private ClusterFsSocket(
      Path path,
      ServerSocketChannel server,
      NodeRequests node,
      NodeRecords records,
      ThreadAuthors announcements,
      NodeBatches batches,
      ThreadFactory threads)
      throws IOException {
    this.threads = threads;
    this.path = path;
    this.server = server;
    this.owner = Files.getOwner(path);
    this.node = node;
    this.nodeName = node.view().info().node();
    this.requests = new SocketRequests(node, records);
    this.announcements = announcements;
    this.batches = batches;
  }

  /** Listens at once; a file left by an earlier daemon is replaced. */
  public static ClusterFsSocket listen(
      Path path,
      NodeRequests node,
      NodeRecords records,
      ThreadAuthors announcements,
      NodeBatches batches)
      throws IOException {
    // A virtual thread would need two more wake-ups for each request.
    return listen(
        path, node, records, announcements, batches, Thread.ofPlatform().daemon().factory());
  }

  static ClusterFsSocket listen(
      Path path,
      NodeRequests node,
      NodeRecords records,
      ThreadAuthors announcements,
      NodeBatches batches,
      ThreadFactory threads)
      throws IOException {
    Path directory = path.toAbsolutePath().getParent();
    if (directory != null) {
      Files.createDirectories(directory);
    }
    Files.deleteIfExists(path);
    ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    server.bind(UnixDomainSocketAddress.of(path));
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-------"));
    ClusterFsSocket socket =
        new ClusterFsSocket(path, server, node, records, announcements, batches, threads);
    Thread.ofPlatform().daemon().name("socket").start(socket::accept);
    return socket;
  }

  private void accept() {
    while (true) {
      try {
        take(server.accept());
      } catch (ClosedChannelException closed) {
        return;
      } catch (IOException failed) {
        LOG.warn("cannot accept a connection: {}", ErrorText.describe(failed));
      }
    }
  }

  private void take(SocketChannel peer) throws IOException {
    boolean welcome = false;
    try {
      welcome = mayEnter(peer);
    } finally {
      if (!welcome) {
        peer.close();
      }
    }
    if (welcome) {
      open.add(peer);
      try {
        start("socket-peer", () -> serve(peer));
      } catch (IOException noThread) {
        open.remove(peer);
        connections.release();
        peer.close();
        throw noThread;
      }
    }
  }

  private Thread start(String name, Runnable work) throws IOException {
    try {
      Thread thread = threads.newThread(work);
      thread.setName(name);
      thread.start();
      return thread;
    } catch (OutOfMemoryError noThread) { // the host's limit of threads, not the heap
      throw new IOException("cannot start a thread", noThread);
    }
  }

  private boolean mayEnter(SocketChannel peer) throws IOException {
    UserPrincipal user = peer.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
    if (!user.equals(owner)) {
      LOG.warn("refused a connection from user {} to the quorate-clusterfs socket", user.getName());
      return false;
    }
    if (!connections.tryAcquire()) {
      LOG.warn(
          "refusing a new connection to the quorate-clusterfs socket: the limit of {}"
              + " connections is reached",
          CONNECTIONS_MAX);
      return false;
    }
    return true;
  }

  private void serve(SocketChannel peer) {
    try (peer) {
      converse(peer, new LineReader(peer));
    } catch (IOException gone) {
      LOG.debug("a client disconnected", gone);
    } finally {
      open.remove(peer);
      connections.release();
    }
  }

  private void converse(SocketChannel peer, LineReader lines) throws IOException {
    try {
      while (true) {
        Optional<byte[]> line = lines.next();
        if (line.isEmpty()) {
          return;
        }
        RepeatedLines.Exchange exchange = repeated.parse(line.get());
        ObjectNode request = exchange.request();
        switch (request.path("op").asString("")) {
          case "watch" -> {
            watch(peer, lines, request);
            return;
          }
          case "author" -> {
            author(peer, lines, request);
            return;
          }
          case "batches" -> {
            batches(peer, request);
            return;
          }
          default -> send(peer, exchange.bytes(requests.answer(request)));
        }
      }
    } catch (InvalidInput broken) {
      send(peer, SocketRequests.error(ErrorText.describe(broken)));
    }
  }

  private static void send(SocketChannel peer, ObjectNode answer) throws IOException {
    send(peer, Lines.bytes(answer));
  }

  private static void send(SocketChannel peer, byte[] line) throws IOException {
    ByteBuffer out = ByteBuffer.wrap(line);
    while (out.hasRemaining()) {
      peer.write(out);
    }
  }

  /** Streams events until the peer closes; its input is ignored meanwhile. */
  private void watch(SocketChannel peer, LineReader lines, ObjectNode request) throws IOException {
    Watcher watcher =
        new Watcher(peer, UrgentPaths.of(request.path("urgent"), nodeName), Watcher.DELAY);
    watcher.offer(Lines.bytes(SocketRequests.ok()));
    synchronized (infoOrder) {
      watchers.add(watcher);
      watcher.offer(info(node.view()));
    }
    try {
      Thread writer = start("watcher", watcher);
      try {
        awaitEnd(lines);
      } finally {
        writer.interrupt();
      }
    } finally {
      watchers.remove(watcher);
    }
  }

  private void batches(SocketChannel peer, ObjectNode request) throws IOException {
    // A client of 0.3.0 does not ask for locks, and compares the whole answer.
    boolean locks = request.path("locks").asBoolean(false);
    send(peer, locks ? SocketRequests.ok().put("locks", true) : SocketRequests.ok());
    Thread.currentThread().setName("batches");
    new BatchStream(peer, batches, waitingBatches).run();
  }

  /** Holds until the peer closes, or dies. */
  private void author(SocketChannel peer, LineReader lines, ObjectNode request) throws IOException {
    long thread = request.path("thread").asLong(0);
    UserId user = UserId.parse(request.path("user").asString(""));
    try (ThreadAuthors.Announced announced = announcements.announce(thread, user)) {
      LOG.trace("{}: thread {} acts on behalf of {}", announced, thread, user);
      send(peer, SocketRequests.ok());
      awaitEnd(lines);
    }
  }

  private static void awaitEnd(LineReader lines) throws IOException {
    boolean open = true;
    while (open) {
      open = lines.next().isPresent();
    }
  }

  private static byte[] info(View view) {
    return Lines.bytes(Lines.write(Lines.object().put("event", "info"), SocketRequests.info(view)));
  }

  /**
   * Notifies every watcher that quorum, membership or the online nodes changed. Waits for no I/O.
   */
  public void infoChanged(View view) {
    synchronized (infoOrder) {
      if (!watchers.isEmpty()) {
        tell(info(view));
      }
    }
  }

  /** Notifies every watcher of an applied change. Never blocks. */
  public void changed(String changedPath, long version) {
    if (!watchers.isEmpty()) {
      watchers.removeIf(watcher -> !watcher.changed(changedPath, version));
    }
  }

  int watcherCount() {
    return watchers.size();
  }

  private void tell(byte[] line) {
    watchers.removeIf(watcher -> !watcher.offer(line));
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (SocketChannel peer : open) {
      try (peer) {
        // close() alone takes effect only when the peer's thread next runs. Until then
        // the client would take its kept connection for alive and send a request into it.
        peer.shutdownOutput();
      } catch (IOException gone) {
        LOG.debug("a client disconnected", gone);
      }
    }
    Files.deleteIfExists(path);
  }
}
