package org.quorate.blocks;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.linux.kernel.WriteBack;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.image.Image;

/**
 * Writes new images from this daemon, in any order. A raw file or device of the host is written
 * directly, and every other image through a {@link StorageDaemon}. The images count only after
 * {@link #confirm}. Close this object before they are freed or deactivated.
 */
public final class ImageWriters implements Closeable {
  /** The content of one image, as its guest sees it. */
  public interface Writer {
    void write(long offset, ByteBuffer data) throws IOException;

    void writeZeros(long offset, int length) throws IOException;
  }

  private interface Flush {
    void run() throws IOException;
  }

  private static final ByteBuffer ZEROS = ByteBuffer.allocate(1 << 20).asReadOnlyBuffer();

  private final Path run;

  /** In the order in which data passes the caches. */
  private final List<Flush> flushes = new ArrayList<>();

  /** The latest first. */
  private final Deque<Closeable> opened = new ArrayDeque<>();

  /** Started when the first image needs QEMU. */
  private @Nullable StorageDaemon daemon;

  /**
   * @param run a directory for the runtime files of QEMU
   */
  public ImageWriters(Path run) {
    this.run = run;
  }

  /** Opens an image that exists and is active. */
  public Writer open(Image image) throws IOException, InterruptedException {
    DurableWrites proof = DurableWrites.toNew(image.address());
    opened.push(proof::close);
    Writer writer =
        image.isLocal() && image.format() == DiskFormat.RAW ? direct(image) : throughQemu(image);
    flushes.add(proof::confirm);
    return image.isLocal() ? new EarlyWriteBack(writer, Path.of(image.address())) : writer;
  }

  /** Otherwise the disk would be idle until the page cache is full or the image is confirmed. */
  private static final class EarlyWriteBack implements Writer {
    private static final int STEP_BYTES = 32 << 20;

    private final Writer writer;
    private final Path file;

    /** Since the last write-back was started. */
    private long dirtyBytes;

    EarlyWriteBack(Writer writer, Path file) {
      this.writer = writer;
      this.file = file;
    }

    @Override
    public void write(long offset, ByteBuffer data) throws IOException {
      int length = data.remaining();
      writer.write(offset, data);
      written(length);
    }

    @Override
    public void writeZeros(long offset, int length) throws IOException {
      writer.writeZeros(offset, length);
      written(length);
    }

    private void written(int bytes) {
      dirtyBytes += bytes;
      if (dirtyBytes >= STEP_BYTES) {
        dirtyBytes = 0;
        WriteBack.start(file);
      }
    }
  }

  private Writer direct(Image image) throws IOException {
    FileChannel file = FileChannel.open(Path.of(image.address()), StandardOpenOption.WRITE);
    opened.push(file);
    return new Writer() {
      @Override
      public void write(long offset, ByteBuffer data) throws IOException {
        for (long at = offset; data.hasRemaining(); ) {
          at += file.write(data, at);
        }
      }

      @Override
      public void writeZeros(long offset, int length) throws IOException {
        for (int done = 0; done < length; done += ZEROS.capacity()) {
          write(offset + done, ZEROS.slice(0, Math.min(ZEROS.capacity(), length - done)));
        }
      }
    };
  }

  private Writer throughQemu(Image image) throws IOException, InterruptedException {
    BlockLayer blocks = server();
    String name = "image-" + flushes.size();
    Map<String, Object> node = image.node();
    node.put("node-name", name);
    blocks.add(node);
    blocks.execute(
        "block-export-add",
        Map.of("type", "nbd", "id", "export-" + name, "node-name", name, "writable", true));
    NbdClient client = NbdClient.connect(blocks.beside(StorageDaemon.NBD), name);
    opened.push(client);
    flushes.add(() -> {
      try {
        client.flush();
      } catch (IOException failed) {
        throw DurableWrites.notDurable("'" + image.address() + "'", failed);
      }
    });
    return client;
  }

  private BlockLayer server() throws IOException, InterruptedException {
    if (daemon == null) {
      daemon = StorageDaemon.start(run);
      opened.push(daemon::close);
      Map<String, String> path =
          Map.of("path", daemon.blocks().beside(StorageDaemon.NBD).toString());
      daemon
          .blocks()
          .execute("nbd-server-start", Map.of("addr", Map.of("type", "unix", "data", path)));
    }
    return daemon.blocks();
  }

  /** Returns when all writes to all images are durable. */
  public void confirm() throws IOException {
    for (Flush flush : flushes) {
      flush.run();
    }
  }

  @Override
  public void close() throws IOException {
    if (!opened.isEmpty()) {
      try {
        opened.pop().close();
      } finally {
        close();
      }
    }
  }
}
