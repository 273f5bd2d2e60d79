package org.quorate.blocks;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.qmp.QmpException;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;

/**
 * The proof that a copy's writes are durable. Open it before the first write; the copy counts only
 * after {@link #run} or {@code confirm} has returned. Close it before the target is freed, renamed
 * or deactivated: it keeps a device open.
 *
 * <p>Neither exit code 0 of qemu-img nor {@code blockdev-del} proves anything, because QEMU drops
 * the result of the flush with which it closes an image. A later fsync does not help either: Linux
 * reports a write-back error only to descriptors that were open when it was first seen (fsync(2)).
 *
 * <table>
 *   <caption>Where the answer comes from</caption>
 *   <tr><th>writer<th>target<th>proof
 *   <tr><td>qemu-img<td>new file or device<td>fsync of a descriptor opened before the writes
 *   <tr><td>qemu-img<td>existing data, RBD, libnfs, iSCSI<td>each write is synchronous
 *   <tr><td>qemu-img<td>NBD export<td>a flush request whose reply is read
 *   <tr><td>block node<td>any<td>a job or a reopen that flushes the node, then that fsync
 * </table>
 *
 * None of them needs O_DIRECT. An fsync also succeeds for a deleted file, so a file must still be
 * found under its name afterwards.
 */
public final class DurableWrites implements AutoCloseable {
  /** A volume's directory and those above it that allocating may have created. */
  private static final int DIRECTORY_LEVELS = 3;

  /** Prefix of the job and of the node that {@link #flush} uses. */
  private static final String FLUSH = "flush-";

  private final String address;
  private final String cacheMode;
  private final @Nullable FileChannel descriptor;

  /** What tells the open file from another of its name; empty for any other target. */
  private final Optional<Object> file;

  private DurableWrites(String address, String localCacheMode) throws IOException {
    this.address = address;
    boolean local = address.startsWith("/");
    cacheMode = local ? localCacheMode : "directsync";
    descriptor = local ? FileChannel.open(Path.of(address), StandardOpenOption.READ) : null;
    try {
      file = local ? fileKey() : Optional.empty();
    } catch (IOException unknown) {
      close();
      throw unknown;
    }
  }

  /**
   * For a target that is discarded unless the copy is confirmed. qemu-img does not flush it, so the
   * only flush is the one whose result is read here.
   *
   * @param address of an existing, active volume or file, as {@code Storages.address} gives it
   */
  public static DurableWrites toNew(String address) throws IOException {
    return new DurableWrites(address, "unsafe");
  }

  /** For a target whose present content has to survive a power loss during the writes. */
  public static DurableWrites toExisting(String address) throws IOException {
    return new DurableWrites(address, "writethrough");
  }

  /**
   * Runs a qemu-img command that writes to the target, without a time limit, and confirms it.
   *
   * @param command one that takes {@code -t}, as {@code convert} or {@code commit}
   * @param arguments all others, the target's address included
   * @param percent receives the progress when they include {@code -p}
   */
  public void run(String command, List<String> arguments, IntConsumer percent)
      throws IOException, InterruptedException {
    run(List.of(), command, arguments, percent);
  }

  /** As {@link #run(String, List, IntConsumer)}, through a launcher such as prlimit. */
  public void run(
      List<String> launcher, String command, List<String> arguments, IntConsumer percent)
      throws IOException, InterruptedException {
    List<String> argv = new ArrayList<>(List.of("qemu-img", command, "-t", cacheMode));
    argv.addAll(arguments);
    QemuTool.run(launcher, argv, percent);
    confirm();
  }

  /**
   * Converts an image into an NBD export and confirms it.
   *
   * @param credentials the TLS object that {@code export} names, as {@code --object} takes it
   * @param arguments of {@code qemu-img convert}, with the source but without the target
   * @param export as {@code --image-opts} takes it
   */
  public static void convertToExport(
      String credentials, List<String> arguments, String export, IntConsumer percent)
      throws IOException, InterruptedException {
    List<String> argv =
        new ArrayList<>(List.of("qemu-img", "convert", "-t", "unsafe", "--object", credentials));
    argv.addAll(arguments);
    argv.addAll(List.of("--target-image-opts", export));
    QemuTool.run(argv, percent);
    List<String> flush =
        new ArrayList<>(List.of("qemu-io", "-t", "writeback", "--object", credentials));
    // QEMU sends no flush on a connection without writes; an empty write changes no data.
    flush.addAll(List.of("-c", "write -q 0 0", "-c", "flush", "--image-opts", export));
    try {
      QemuTool.run(flush, done -> {});
    } catch (IOException failed) {
      throw notDurable("the other node's volume", failed);
    }
  }

  /**
   * Confirms what was written through a block node. Call it before the node is removed, and after
   * its other writers (jobs, NBD exports) have ended.
   */
  public void confirm(BlockLayer blocks, String node) throws IOException, InterruptedException {
    try {
      flush(blocks, node);
    } catch (IOException failed) {
      throw notDurable("'" + address + "'", failed);
    }
    confirm();
  }

  /**
   * Confirms what was written so far through a block node that still has a writer. QEMU flushes a
   * node before it reopens it, and reports a failure.
   *
   * @param options with which the node was added
   */
  public void confirmInUse(BlockLayer blocks, Map<String, ?> options)
      throws IOException, InterruptedException {
    try {
      blocks.execute("blockdev-reopen", Map.of("options", List.of(options)));
    } catch (QmpException refused) {
      // A driver that cannot be reopened refuses only after the flush has succeeded.
      if (ErrorText.describe(refused).contains("flush")) {
        throw notDurable("'" + address + "'", refused);
      }
    }
    confirm();
  }

  /**
   * Confirms what has reached this host's kernel. That is the whole proof only for a writer that
   * has no cache of its own, or whose flush was checked, as a mirror job's is.
   */
  public void confirm() throws IOException {
    confirmUnnamed();
    if (file.isPresent() && !file.equals(fileKey())) {
      throw new IOException("'" + address + "' was removed or replaced while it was being written");
    }
  }

  /** As {@link #confirm()}, for a temporary file that is deleted while it is in use. */
  public void confirmUnnamed() throws IOException {
    FileChannel open = descriptor;
    if (open == null) {
      return;
    }
    try {
      Uninterruptible.run(() -> {
        open.force(true);
        syncDirectories();
      });
    } catch (IOException failed) {
      throw notDurable("'" + address + "'", failed);
    }
  }

  /** An open file's inode number is neither reused nor changed, on any file system. */
  private Optional<Object> fileKey() throws IOException {
    try {
      var found = Files.readAttributes(Path.of(address), BasicFileAttributes.class);
      return found.isRegularFile() ? Optional.ofNullable(found.fileKey()) : Optional.empty();
    } catch (NoSuchFileException removed) {
      return Optional.empty();
    }
  }

  /** A new file is durable only with its name. */
  private void syncDirectories() throws IOException {
    Path path = Path.of(address);
    if (!Files.isRegularFile(path)) {
      return;
    }
    Path directory = path.getParent();
    for (int level = 0; level < DIRECTORY_LEVELS && directory != null; level++) {
      try {
        DurableFile.sync(directory);
      } catch (IOException failed) {
        // EINVAL: the file system has no fsync for directories (fsync(2)).
        if (!ErrorText.describe(failed).contains("Invalid argument")) {
          throw failed;
        }
      }
      directory = directory.getParent();
    }
  }

  /**
   * Flushes a block node that has no other writer, an NBD client too, and reads the result. QMP has
   * no command for that; a mirror job with nothing to copy flushes its target before it is ready.
   */
  public static void flush(BlockLayer blocks, String node)
      throws IOException, InterruptedException {
    try {
      prepareFlush(blocks, node);
      blocks.run(flushJob(node), "blockdev-mirror", flushArguments(node), done -> {});
    } finally {
      Uninterruptible.run(() -> release(blocks, node));
    }
  }

  /** The part of {@link #flush} that may precede the node's last write. */
  static void prepareFlush(BlockLayer blocks, String node)
      throws IOException, InterruptedException {
    blocks.add(
        Map.of("driver", "null-co", "node-name", flushName(node), "size", blocks.size(node)));
  }

  /** The mirror job that is ready when the node has been flushed. */
  static Map<String, Object> flushArguments(String node) {
    return Map.of(
        "job-id",
        flushJob(node),
        "device",
        flushName(node),
        "target",
        node,
        "sync",
        "none",
        "auto-dismiss",
        false);
  }

  static String flushJob(String node) {
    return flushName(node) + "-job";
  }

  /** Ends a {@link #flush} of that node, also one that a killed daemon left. */
  public static void release(BlockLayer blocks, String node)
      throws IOException, InterruptedException {
    blocks.cancel(flushJob(node));
    blocks.remove(flushName(node));
  }

  /** Node names are limited to 31 characters. */
  private static String flushName(String node) {
    return FLUSH + Integer.toHexString(node.hashCode());
  }

  static IOException notDurable(String target, IOException cause) {
    return new IOException(
        "cannot flush the writes to "
            + target
            + ": "
            + ErrorText.describe(cause)
            + ". Check that its storage has free space and no I/O errors",
        cause);
  }

  @Override
  public void close() throws IOException {
    if (descriptor != null) {
      descriptor.close();
    }
  }
}
