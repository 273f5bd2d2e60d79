package org.quorate.blocks;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.io.ErrorText;
import tools.jackson.databind.JsonNode;

/**
 * A point-in-time view of all drives of a running guest. A copy-before-write filter saves each
 * block to a fleecing image before the guest overwrites it. If that image fails, is slow or reaches
 * its size limit, the view is lost and the guest's write succeeds.
 *
 * <p>A drive whose volume the guest cannot write ({@code ro=1}, {@code snapshot=1}) needs no
 * filter: the view shows the volume, without the writes that {@code snapshot=1} discards.
 */
public final class PointInTimeView implements AutoCloseable {
  /** How long a guest's write waits for the fleecing image; below the usual SCSI timeout. */
  private static final int WAIT_SECONDS = 20;

  private static final int FIRST_QEMU_WITH_CORRECT_VIEWS = 8;

  private static final String NODE = "moment-of-";
  private static final String FILTER = "moment-for-";

  private final BlockLayer blocks;
  private final FleecingImages images;

  /** The node below each drive's filter; filled by {@link #prepare}. */
  private final SortedMap<String, String> writable = new TreeMap<>();

  /** The own node of each drive that needs no filter; filled by {@link #prepare}. */
  private final SortedMap<String, String> unwritable = new TreeMap<>();

  /** The drives whose filter passes discard requests on; filled by {@link #prepare}. */
  private final Set<String> unmapping = new HashSet<>();

  /** Set by {@link #prepare}. */
  private int qemuMajor;

  private PointInTimeView(BlockLayer blocks) {
    this.blocks = blocks;
    this.images = new FleecingImages(blocks);
  }

  /**
   * A drive and its fleecing image.
   *
   * @param aside a file that exists; it is unlinked once QEMU has opened it
   * @param unmaps whether it takes discard requests; otherwise they need no preserved blocks
   */
  public record Drive(long bytes, Path aside, boolean unmaps) {}

  /** Work that is done while the guest is paused, and must be short. */
  @FunctionalInterface
  public interface Still {
    void run() throws IOException, InterruptedException;
  }

  /**
   * Does everything that needs no pause of the guest.
   *
   * @param drives by their device's id
   */
  public static PointInTimeView prepare(BlockLayer blocks, SortedMap<String, Drive> drives)
      throws IOException, InterruptedException {
    PointInTimeView moment = new PointInTimeView(blocks);
    boolean ready = false;
    try {
      moment.prepare(drives);
      ready = true;
      return moment;
    } finally {
      if (!ready) {
        moment.close();
      }
    }
  }

  private void prepare(SortedMap<String, Drive> drives) throws IOException, InterruptedException {
    qemuMajor = blocks.execute("query-version", Map.of()).at("/qemu/major").asInt(0);
    Set<String> readOnly = readOnlyNodes(blocks);
    SortedMap<String, Drive> fleeced = new TreeMap<>();
    for (Map.Entry<String, Drive> drive : drives.entrySet()) {
      String key = drive.getKey();
      String own = blocks.own(key);
      if (readOnly.contains(own)) {
        unwritable.put(key, own);
      } else {
        writable.put(
            key,
            blocks
                .top(key)
                .orElseThrow(() -> new IOException("the VM has no drive '" + key + "'")));
        fleeced.put(key, drive.getValue());
        if (drive.getValue().unmaps()) {
          unmapping.add(key);
        }
      }
    }
    images.create(fleeced);
  }

  /** The nodes that QEMU has opened read-only. */
  public static Set<String> readOnlyNodes(BlockLayer blocks)
      throws IOException, InterruptedException {
    Set<String> names = new HashSet<>();
    for (JsonNode node : blocks.execute("query-named-block-nodes", Map.of("flat", true))) {
      if (node.path("ro").asBoolean(false)) {
        names.add(node.path("node-name").asString(""));
      }
    }
    return names;
  }

  /** As {@link #take(Still, Map)}, for the whole of each drive. */
  public void take(Still still) throws IOException, InterruptedException {
    take(still, Map.of());
  }

  /**
   * Fixes the point in time. Close this object also if that fails.
   *
   * @param still what else belongs to that point in time
   * @param bitmaps by drive, a dirty bitmap of its own node: only the blocks that it marks now are
   *     preserved and can be read from {@link #node}. Other drives are preserved whole
   */
  public void take(Still still, Map<String, String> bitmaps)
      throws IOException, InterruptedException {
    List<Map<String, Object>> filters = new ArrayList<>();
    List<Map<String, Object>> views = new ArrayList<>();
    for (Map.Entry<String, String> drive : writable.entrySet()) {
      String key = drive.getKey();
      Map<String, Object> filter = filter(key, drive.getValue());
      String bitmap = bitmaps.get(key);
      if (bitmap != null) {
        filter.put("bitmap", Map.of("node", blocks.own(key), "name", bitmap));
      }
      filters.add(filter);
      views.add(view(key, qemuMajor));
    }
    // A node of its own, so that a copy's filter and bitmaps disappear with it.
    unwritable.forEach((key, own) ->
        views.add(
            Map.of("driver", "raw", "node-name", NODE + key, "read-only", true, "file", own)));
    // A filter copies its bitmap when it is created, so no write may come in between. And QEMU 7.2
    // aborts if a node is added on top of one that has a request in flight in an I/O thread.
    blocks.whilePaused(() -> {
      for (Map<String, Object> filter : filters) {
        blocks.add(filter);
      }
      for (String drive : writable.keySet()) {
        blocks.use(drive, FILTER + drive);
      }
      for (Map<String, Object> view : views) {
        blocks.add(view);
      }
      still.run();
    });
  }

  private Map<String, Object> filter(String drive, String below) {
    Map<String, Object> filter = new HashMap<>();
    filter.put("driver", "copy-before-write");
    filter.put("node-name", FILTER + drive);
    filter.put("file", below);
    filter.put("target", FleecingImages.node(drive));
    filter.put("discard", unmapping.contains(drive) ? "unmap" : "ignore");
    filter.put("on-cbw-error", "break-snapshot");
    filter.put("cbw-timeout", WAIT_SECONDS);
    return filter;
  }

  /**
   * If a request covers a preserved cluster and then an unchanged one, QEMU 7.2 answers for the
   * preserved one with the disk's <em>current</em> data or zero status. A transfer limit prevents
   * that: QEMU splits all reads, and a backup job asks for the status of one cluster at a time.
   * Only the driver {@code blkdebug} can set such a limit.
   */
  private static Map<String, Object> view(String drive, int qemuMajor) {
    if (qemuMajor >= FIRST_QEMU_WITH_CORRECT_VIEWS) {
      return Map.of("driver", "snapshot-access", "node-name", NODE + drive, "file", FILTER + drive);
    }
    return Map.of(
        "driver",
        "blkdebug",
        "node-name",
        NODE + drive,
        "max-transfer",
        FleecingImages.CLUSTER_BYTES,
        "image",
        Map.of("driver", "snapshot-access", "file", FILTER + drive));
  }

  /** The node that shows a drive as it was. */
  public String node(String drive) {
    return NODE + drive;
  }

  /** Adds the likely cause to the failure of a copy. QEMU reports a lost view only as EACCES. */
  public IOException explain(IOException failure) {
    String message = ErrorText.describe(failure);
    boolean lost = !images.places().isEmpty() && message.endsWith("Permission denied");
    if (!lost && !images.ranOutOfSpace()) {
      return failure;
    }
    return new IOException(
        "the copy was aborted ("
            + message
            + "), most likely because there was no space for the fleecing data in "
            + images.places()
            + ". The guest's writes are not affected. Free space there, or copy when the guest writes less",
        failure);
  }

  /** Removes the view and its filters, also in a cancelled task. */
  @Override
  public void close() throws IOException {
    images.stopWatching();
    Uninterruptible.run(() -> release(blocks));
  }

  /** Takes the place of {@link #close} when the guest's QEMU has ended. */
  public void abandon() {
    images.stopWatching();
  }

  /** Whether the guest's QEMU has nodes of a point-in-time view, taken or only prepared. */
  public static boolean isPresent(BlockLayer blocks) throws IOException, InterruptedException {
    return FleecingImages.isAmong(blocks.nodes());
  }

  /** Removes a point-in-time view from a running guest, also one left by a previous daemon. */
  public static void release(BlockLayer blocks) throws IOException, InterruptedException {
    Set<String> nodes = blocks.nodes();
    if (ViewCopy.isAmong(nodes)) {
      new ViewCopy(blocks).release();
    }
    for (String view : nodes) {
      if (view.startsWith(NODE)) {
        blocks.remove(view);
      }
    }
    for (String filter : nodes) {
      if (filter.startsWith(FILTER)) {
        String drive = filter.substring(FILTER.length());
        if (blocks.top(drive).filter(filter::equals).isPresent()) {
          String own = blocks.own(drive);
          blocks.use(drive, readOnlyNodes(blocks).contains(own) ? below(blocks, filter) : own);
        }
        blocks.remove(filter);
      }
    }
    FleecingImages.release(blocks, nodes);
  }

  /**
   * The node below a filter. 0.2.0 left filters on the unnamed overlay of a {@code snapshot=1}
   * drive, which only the block graph identifies.
   */
  private static String below(BlockLayer blocks, String filter)
      throws IOException, InterruptedException {
    return BlockGraph.of(blocks)
        .below(filter)
        .orElseThrow(() ->
            new IOException(
                "cannot remove the block filter '"
                    + filter
                    + "': QEMU reports no block node below it"));
  }
}
