package org.quorate.guest.blocks;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/**
 * A disk that is copied to another node over NBD with TLS. A bitmap says what that still lacks, at
 * every moment: a copy that is broken off can go on from there.
 */
public final class SentDisk {
  private static final String JOB = "replica-copy";
  private static final String THERE = "replica-there";

  /** Marks what is to be sent. */
  private static final String LEFT = "replica-left";

  private final Blocks blocks;
  private final String node;

  /** Whether the copy has begun, which of a whole disk is when the bitmap says something. */
  private boolean begun;

  /**
   * @param node shows the disk as it was
   */
  public SentDisk(Blocks blocks, String node) {
    this.blocks = blocks;
    this.node = node;
  }

  /**
   * Says what is to be sent.
   *
   * @param own the node that has the disk's bitmaps
   * @param bitmap one of them; empty for all of the disk
   */
  public void prepare(String own, Optional<String> bitmap)
      throws IOException, InterruptedException {
    Bitmaps bitmaps = new Bitmaps(blocks);
    bitmaps.add(node, LEFT, false);
    if (bitmap.isPresent()) {
      bitmaps.merge(node, LEFT, own, bitmap.get());
      begun = true;
    }
  }

  /** Says that nothing is to be sent: the disk did not change. */
  public void prepareNothing() throws IOException, InterruptedException {
    new Bitmaps(blocks).add(node, LEFT, false);
    begun = true;
  }

  /**
   * Sends it.
   *
   * @param export its name there
   * @param bytesPerSecond at most; 0 for no limit
   * @param there whether to go on; else the connection is cut and the copy fails
   */
  public void send(
      Mirrors.Peer peer,
      String export,
      long bytesPerSecond,
      BooleanSupplier there,
      IntConsumer percent)
      throws IOException, InterruptedException {
    PeerDisk.requireListening(peer);
    if (bytesPerSecond == 0) {
      send(peer, export, there, percent);
    } else {
      try (LimitedRelay relay = new LimitedRelay(peer, bytesPerSecond)) {
        send(relay.entrance(), export, there, percent);
      }
    }
  }

  private void send(Mirrors.Peer peer, String export, BooleanSupplier there, IntConsumer percent)
      throws IOException, InterruptedException {
    PeerDisk target = new PeerDisk(blocks, THERE);
    target.open(peer, export);
    try {
      Map<String, Object> copy = new HashMap<>();
      copy.put("device", node);
      copy.put("sync", begun ? "bitmap" : "full");
      copy.put("bitmap", LEFT);
      copy.put("bitmap-mode", "always");
      begun = true;
      target.copy(JOB, "blockdev-backup", copy, there, percent);
    } finally {
      blocks.remove(THERE);
    }
  }

  /**
   * Keeps what was not sent in a bitmap of the disk.
   *
   * @param since marks what changed since the moment that is being sent
   * @return false when nothing is known that would help
   */
  public boolean keep(String own, String name, String since, boolean persistent)
      throws IOException, InterruptedException {
    if (!begun) {
      return false;
    }
    Bitmaps bitmaps = new Bitmaps(blocks);
    bitmaps.add(own, name, persistent);
    bitmaps.merge(own, name, node, LEFT);
    bitmaps.merge(own, name, own, since);
    return true;
  }

  /** Ends a copy that a daemon began which died. */
  public static void release(Blocks blocks) throws IOException, InterruptedException {
    if (blocks.nodes().contains(THERE)) {
      new PeerDisk(blocks, THERE).cut();
    }
    blocks.cancel(JOB);
    blocks.remove(THERE);
  }
}
