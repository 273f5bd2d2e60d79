package org.quorate.guest.blocks;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.quorate.guest.qmp.QmpException;

/**
 * Mirrors the disks of a running guest to a QEMU on another node, over NBD with TLS, until the
 * guest runs there.
 */
public final class Mirrors {
  /** QEMU's credentials for these connections, on both sides. */
  public static final String TLS = "disks-tls";

  private static final String JOB = "leave-";
  private static final String NODE = "leaving-";
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final BlockLayer blocks;

  public Mirrors(BlockLayer blocks) {
    this.blocks = blocks;
  }

  /**
   * The target of the mirrors.
   *
   * @param name the name in its certificate
   * @param zeroed the keys of the drives whose target volumes are known to read as zeros
   */
  public record Peer(String address, int port, String name, Set<String> zeroed) {
    /** A peer without volumes that are known to be zeroed. */
    public Peer(String address, int port, String name) {
      this(address, port, name, Set.of());
    }
  }

  /**
   * Copies a disk and keeps the copy in sync.
   *
   * @param bytesPerSecond the bandwidth limit; 0 for none
   * @param there whether the peer still responds; otherwise the copy fails
   */
  public void start(
      String drive, Peer peer, long bytesPerSecond, BooleanSupplier there, IntConsumer percent)
      throws IOException, InterruptedException {
    RemoteDisk.requireListening(peer);
    RemoteDisk copy = new RemoteDisk(blocks, NODE + drive);
    copy.open(peer, drive);
    String own = BlockLayer.own(drive, blocks.nodes());
    String target =
        peer.zeroed().contains(drive)
            ? new ZeroFilter(blocks, JOB + drive).insert(NODE + drive)
            : NODE + drive;
    blocks.run(
        JOB + drive,
        "blockdev-mirror",
        Map.of("device", own, "target", target, "sync", "full", "speed", bytesPerSecond),
        now -> {
          if (there.getAsBoolean()) {
            percent.accept(now);
          } else {
            copy.cut();
          }
        });
  }

  /**
   * Finishes the mirrors of a paused guest. Both sides are then in sync, and the peer has confirmed
   * that its writes are durable.
   *
   * @return false if the peer stopped responding first
   */
  public boolean finish(BooleanSupplier there) throws IOException, InterruptedException {
    for (String job : blocks.jobs()) {
      if (job.startsWith(JOB)) {
        // Without force, so that in-flight writes complete first.
        blocks.execute("block-job-cancel", Map.of("device", job, "force", false));
        while (!blocks.isOver(job)) {
          if (!there.getAsBoolean()) {
            new RemoteDisk(blocks, NODE + job.substring(JOB.length())).cut();
            return false;
          }
          Thread.sleep(PAUSE);
        }
        blocks.dismiss(job);
        confirm(job.substring(JOB.length()), there);
      }
    }
    return true;
  }

  /** A mirror flushes its target only once, when it becomes ready. */
  private void confirm(String drive, BooleanSupplier there)
      throws IOException, InterruptedException {
    String node = NODE + drive;
    Thread watchdog = Thread.ofVirtual().start(() -> cutWhenSilent(node, there));
    try {
      new ZeroFilter(blocks, JOB + drive).finish(node);
      DurableWrites.flush(blocks, node);
    } catch (IOException failed) {
      throw new IOException(
          "cannot flush " + drive + " on the target node: " + failed.getMessage(), failed);
    } finally {
      watchdog.interrupt();
    }
  }

  private void cutWhenSilent(String node, BooleanSupplier there) {
    try {
      do {
        Thread.sleep(PAUSE);
      } while (there.getAsBoolean());
      new RemoteDisk(blocks, node).cut();
    } catch (InterruptedException confirmed) {
      // Nothing waits for the other side any more.
    }
  }

  /** Cancels all mirrors in any state; the guest's own disks are unchanged. */
  public void release() throws IOException, InterruptedException {
    Set<String> nodes = blocks.nodes();
    for (String node : nodes) {
      if (node.startsWith(NODE)) {
        new RemoteDisk(blocks, node).cut();
        blocks.cancel(JOB + node.substring(NODE.length()));
        try {
          new ZeroFilter(blocks, JOB + node.substring(NODE.length())).remove();
          DurableWrites.release(blocks, node);
          blocks.remove(node);
        } catch (QmpException inUse) {
          throw new IOException(
              "QEMU block node '" + node + "' is still in use: " + inUse.getMessage(), inUse);
        }
      }
    }
  }
}
