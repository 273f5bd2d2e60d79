package org.quorate.guest.blocks;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import org.quorate.storage.process.Program;

/**
 * The drives of a running guest as they were at one moment, all at the same. The guest writes on:
 * what it overwrites is kept aside first, in files that may fail or be slow without harming it, for
 * then the moment is lost and not the guest's write.
 */
public final class Moment implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** How long the guest's write waits for what it overwrites to be kept aside. */
  private static final int WAIT_SECONDS = 20;

  private static final String NODE = "moment-of-";
  private static final String FILTER = "moment-for-";
  private static final String ASIDE = "moment-old-";

  private final Blocks blocks;
  private final Set<String> drives;

  private Moment(Blocks blocks, Set<String> drives) {
    this.blocks = blocks;
    this.drives = drives;
  }

  /**
   * A drive, and where is kept what it overwrites.
   *
   * @param aside a file that exists
   */
  public record Drive(long bytes, Path aside) {}

  /** What is done while the guest stands still, which is as short as it can be. */
  @FunctionalInterface
  public interface Still {
    void run() throws IOException, InterruptedException;
  }

  /**
   * Makes ready to take one; the guest notices nothing yet.
   *
   * @param drives by their device's id
   */
  public static Moment prepare(Blocks blocks, SortedMap<String, Drive> drives)
      throws IOException, InterruptedException {
    Moment moment = new Moment(blocks, drives.keySet());
    boolean ready = false;
    try {
      for (Map.Entry<String, Drive> drive : drives.entrySet()) {
        moment.prepare(drive.getKey(), drive.getValue());
      }
      ready = true;
      return moment;
    } finally {
      if (!ready) {
        moment.close();
      }
    }
  }

  /**
   * Takes the moment; close this also when that fails.
   *
   * @param still what else belongs to it
   */
  public void take(Still still) throws IOException, InterruptedException {
    blocks.whileStill(
        () -> {
          for (String drive : drives) {
            blocks.use(drive, FILTER + drive);
          }
          still.run();
        });
    for (String drive : drives) {
      blocks.add(
          Map.of("driver", "snapshot-access", "node-name", NODE + drive, "file", FILTER + drive));
    }
  }

  private void prepare(String drive, Drive as) throws IOException, InterruptedException {
    String node =
        blocks.top(drive).orElseThrow(() -> new IOException("the VM has no drive '" + drive + "'"));
    List<String> argv =
        List.of("qemu-img", "create", "-q", "-f", "qcow2", as.aside().toString(), "" + as.bytes());
    Program.Result made = Program.run(argv, LIMIT);
    if (made.exitCode() != 0) {
      throw new IOException(made.errors());
    }
    blocks.add(
        Map.of(
            "driver",
            "qcow2",
            "node-name",
            ASIDE + drive,
            "file",
            Map.of("driver", "file", "filename", as.aside().toString())));
    blocks.add(
        Map.of(
            "driver",
            "copy-before-write",
            "node-name",
            FILTER + drive,
            "file",
            node,
            "target",
            ASIDE + drive,
            "on-cbw-error",
            "break-snapshot",
            "cbw-timeout",
            WAIT_SECONDS));
  }

  /** The node that shows a drive as it was. */
  public String node(String drive) {
    return NODE + drive;
  }

  /** Lets go of the moment; the guest's drives are as if it had never been taken. */
  @Override
  public void close() throws IOException {
    try {
      release(blocks);
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while a backup was ended", stopped);
    }
  }

  /** Whether the guest's QEMU has nodes of a moment, taken or only prepared. */
  public static boolean isPresent(Blocks blocks) throws IOException, InterruptedException {
    return blocks.nodes().stream().anyMatch(node -> node.startsWith(ASIDE));
  }

  /** Removes a moment from a running guest, also one that a daemon left which died. */
  public static void release(Blocks blocks) throws IOException, InterruptedException {
    Set<String> nodes = blocks.nodes();
    for (String filter : nodes) {
      if (filter.startsWith(FILTER)) {
        String drive = filter.substring(FILTER.length());
        blocks.remove(NODE + drive);
        if (blocks.top(drive).filter(filter::equals).isPresent()) {
          blocks.use(drive, Blocks.own(drive, nodes));
        }
        blocks.remove(filter);
      }
    }
    for (String aside : nodes) {
      if (aside.startsWith(ASIDE)) {
        blocks.remove(aside);
      }
    }
  }
}
