package org.quorate.guest.stream;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Quoted;

/**
 * Copies a raw image. The receiver first says what it has. If that is an earlier state, it sends
 * the digests of its blocks, window by window, and gets only the blocks that differ: the kernel
 * keeps no dirty bitmap for a container's volume. A block is its index, followed by its data unless
 * that is all zeros.
 */
public final class BlockTransfer {
  /** The digests of a window fit into one message. */
  private static final int WINDOW_BLOCKS = 1024;

  /** What the receiver's image holds before the transfer. */
  public enum Base {
    ZEROS,
    UNKNOWN,
    EARLIER_STATE
  }

  private BlockTransfer() {}

  /** Sends an image that nothing writes to. */
  public static Transfer sender(Path image, long bytes, IntConsumer percent) {
    return connection -> {
      Base base = base(connection.receiveText(), bytes);
      int count = ImageBlocks.count(bytes);
      ByteBuffer message = ByteBuffer.allocate(Integer.BYTES + ImageBlocks.BLOCK_BYTES);
      try (ImageBlocks blocks = new ImageBlocks(image, bytes)) {
        for (int first = 0; first < count; first += WINDOW_BLOCKS) {
          int end = Math.min(count, first + WINDOW_BLOCKS);
          byte[] digests = connection.receive();
          for (int index = first; index < end; index++) {
            blocks.read(index);
            if (isNeeded(base, blocks, digests, index - first)) {
              message.clear().putInt(index);
              if (!blocks.isZero()) {
                message.put(blocks.data());
              }
              connection.send(message.array(), message.position());
            }
            percent.accept((int) (100L * (index + 1) / count));
          }
          connection.send(Connection.END);
        }
      }
    };
  }

  private static Base base(String greeting, long bytes) throws IOException {
    for (Base base : Base.values()) {
      if (greeting.equals(greeting(base, bytes))) {
        return base;
      }
    }
    throw new IOException("the other node expects another volume: " + Quoted.of(greeting));
  }

  private static String greeting(Base base, long bytes) {
    return "blocks " + bytes + " " + base.name();
  }

  private static boolean isNeeded(Base base, ImageBlocks block, byte[] digests, int position) {
    int from = position * ImageBlocks.DIGEST_BYTES;
    int to = from + ImageBlocks.DIGEST_BYTES;
    return switch (base) {
      case ZEROS -> !block.isZero();
      case UNKNOWN -> true;
      case EARLIER_STATE ->
          to > digests.length
              || !Arrays.equals(block.digest(), 0, ImageBlocks.DIGEST_BYTES, digests, from, to);
    };
  }

  /** Writes into an existing file or an active device. */
  public static Transfer receiver(Path image, long bytes, Base base) {
    return connection -> {
      try (BlockWriter writer = BlockWriter.to(image)) {
        receive(connection, image, bytes, base, writer);
      }
    };
  }

  /** Leaves the earlier state as it is, and writes what differs into a new log. */
  public static Transfer receiver(Path earlier, long bytes, BlockLog changes) {
    return connection -> {
      try (BlockWriter writer = changes.create()) {
        receive(connection, earlier, bytes, Base.EARLIER_STATE, writer);
      }
    };
  }

  private static void receive(
      Connection connection, Path image, long bytes, Base base, BlockWriter writer)
      throws IOException, InterruptedException {
    int count = ImageBlocks.count(bytes);
    connection.send(greeting(base, bytes));
    try (ImageBlocks earlier = base == Base.EARLIER_STATE ? new ImageBlocks(image, bytes) : null) {
      announce(connection, earlier, 0, count);
      for (int first = 0; first < count; first += WINDOW_BLOCKS) {
        announce(connection, earlier, first + WINDOW_BLOCKS, count); // while the sender reads
        for (byte[] message = connection.receive();
            message.length > 0;
            message = connection.receive()) {
          store(ByteBuffer.wrap(message), bytes, writer);
        }
      }
    }
    writer.confirm();
  }

  /** Requests the window that begins at this block, if there is one. */
  private static void announce(
      Connection connection, @Nullable ImageBlocks earlier, int first, int count)
      throws IOException, InterruptedException {
    if (first < count) {
      ByteBuffer digests = ByteBuffer.allocate(WINDOW_BLOCKS * ImageBlocks.DIGEST_BYTES);
      for (int index = first;
          earlier != null && index < Math.min(count, first + WINDOW_BLOCKS);
          index++) {
        earlier.read(index);
        digests.put(earlier.digest());
      }
      connection.send(digests.array(), digests.position());
    }
  }

  private static void store(ByteBuffer message, long bytes, BlockWriter writer) throws IOException {
    int index = message.remaining() < Integer.BYTES ? -1 : message.getInt();
    if (index < 0 || index >= ImageBlocks.count(bytes)) {
      throw new IOException("received a block outside the volume");
    }
    int length = ImageBlocks.length(index, bytes);
    if (message.hasRemaining() && message.remaining() != length) {
      throw new IOException("received a block of the wrong length");
    }
    writer.write(
        (long) index * ImageBlocks.BLOCK_BYTES,
        message.hasRemaining() ? message : ByteBuffer.allocate(length));
  }
}
