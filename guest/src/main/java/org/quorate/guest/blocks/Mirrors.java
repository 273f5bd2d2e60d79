package org.quorate.guest.blocks;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.quorate.guest.qmp.QmpException;

/**
 * Disks of a running guest that are kept equal to those of a QEMU on another node, over NBD with
 * TLS, until the guest runs there.
 */
public final class Mirrors {
  /** QEMU's credentials for these connections, on both sides. */
  public static final String TLS = "disks-tls";

  private static final String JOB = "leave-";
  private static final String NODE = "leaving-";
  private static final Duration PAUSE = Duration.ofMillis(10);

  private final Blocks blocks;

  public Mirrors(Blocks blocks) {
    this.blocks = blocks;
  }

  /**
   * Where the disks go.
   *
   * @param name in its certificate
   */
  public record Peer(String address, int port, String name) {}

  /**
   * Copies a disk and keeps the copy equal.
   *
   * @param bytesPerSecond at most; 0 for no limit
   * @param there whether the other side still answers; else the copy fails
   */
  public void start(
      String drive, Peer peer, long bytesPerSecond, BooleanSupplier there, IntConsumer percent)
      throws IOException, InterruptedException {
    PeerDisk.requireListening(peer);
    PeerDisk copy = new PeerDisk(blocks, NODE + drive);
    copy.open(peer, drive);
    String own = Blocks.own(drive, blocks.nodes());
    copy.copy(
        JOB + drive,
        "blockdev-mirror",
        Map.of("device", own, "sync", "full", "speed", bytesPerSecond),
        there,
        percent);
  }

  /**
   * Ends the copies of a guest that stands still: both sides are equal then.
   *
   * @return false when the other side fell silent before
   */
  public boolean finish(BooleanSupplier there) throws IOException, InterruptedException {
    for (String job : blocks.jobs()) {
      if (job.startsWith(JOB)) {
        // Without force: what is under way arrives first.
        blocks.execute("block-job-cancel", Map.of("device", job, "force", false));
        while (!blocks.isOver(job)) {
          if (!there.getAsBoolean()) {
            new PeerDisk(blocks, NODE + job.substring(JOB.length())).cut();
            return false;
          }
          Thread.sleep(PAUSE);
        }
        blocks.dismiss(job);
      }
    }
    return true;
  }

  /** Ends them all, in whatever state they are; the guest's own disks are as they were. */
  public void release() throws IOException, InterruptedException {
    Set<String> nodes = blocks.nodes();
    for (String node : nodes) {
      if (node.startsWith(NODE)) {
        new PeerDisk(blocks, node).cut();
        blocks.cancel(JOB + node.substring(NODE.length()));
        try {
          blocks.remove(node);
        } catch (QmpException inUse) {
          throw new IOException("'" + node + "' is still in use: " + inUse.getMessage(), inUse);
        }
      }
    }
  }
}
