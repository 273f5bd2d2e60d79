package org.quorate.guest.blocks;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.quorate.guest.process.TcpOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk of another node that is written to from here, over NBD with TLS.
 *
 * @param blocks the program that writes to it
 * @param node what it is called there
 */
record RemoteDisk(BlockLayer blocks, String node) {
  private static final Logger log = LoggerFactory.getLogger(RemoteDisk.class);

  /** A guest stands still while its QEMU connects, which without this has no limit. */
  private static final int OPEN_SECONDS = 10;

  private static final int GREETING_MAX = 1024;

  /** Finds a port that is closed to this node before a guest has to stand still for it. */
  static void requireListening(Mirrors.Peer peer) throws IOException {
    try (Socket probe = new Socket()) {
      probe.connect(new InetSocketAddress(peer.address(), peer.port()), OPEN_SECONDS * 1000);
      // Until the server has let go: QEMU 7.2 hangs when it is to stop one that still greets
      // somebody.
      probe.setSoTimeout(OPEN_SECONDS * 1000);
      probe.shutdownOutput();
      var greeting = probe.getInputStream().readNBytes(GREETING_MAX);
    } catch (IOException closed) {
      throw new IOException(
          "node '"
              + peer.name()
              + "' is not reached at port "
              + peer.port()
              + " ("
              + closed.getMessage()
              + "): is a firewall between the nodes?",
          closed);
    }
  }

  /**
   * Connects.
   *
   * @param export its name on the other node
   */
  void open(Mirrors.Peer peer, String export) throws IOException, InterruptedException {
    Map<String, Object> disk = new HashMap<>();
    disk.put("driver", "nbd");
    disk.put("node-name", node);
    disk.put("discard", "unmap"); // else zeros are sent with NO_HOLE and take space
    disk.put(
        "server",
        Map.of("type", "inet", "host", peer.address(), "port", Integer.toString(peer.port())));
    disk.put("export", export);
    disk.put("tls-creds", Mirrors.TLS);
    disk.put("tls-hostname", peer.name());
    disk.put("open-timeout", OPEN_SECONDS);
    blocks.add(disk);
    Optional<ProcessHandle> qemu = blocks.process();
    if (qemu.isEmpty() || !TcpOptions.limitSilence(qemu.get().pid(), peer.port())) {
      log.warn("the connection of '{}' to node {} has no time limit", node, peer.name());
    }
  }

  /**
   * Runs a job that copies to it, as {@link BlockLayer#run}.
   *
   * @param there whether the other side still answers; else the connection is cut and the job fails
   */
  void copy(
      String id,
      String command,
      Map<String, Object> arguments,
      BooleanSupplier there,
      IntConsumer percent)
      throws IOException, InterruptedException {
    Map<String, Object> all = new HashMap<>(arguments);
    all.put("target", node);
    blocks.run(
        id,
        command,
        all,
        now -> {
          if (there.getAsBoolean()) {
            percent.accept(now);
          } else {
            cut();
          }
        });
  }

  /** A connection that nobody answers on would keep QEMU waiting. */
  void cut() {
    try {
      Map<String, String> connection = Map.of("type", "block-node", "node-name", node);
      blocks.execute("yank", Map.of("instances", List.of(connection)));
    } catch (IOException gone) {
      // It has no connection any more.
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }
}
