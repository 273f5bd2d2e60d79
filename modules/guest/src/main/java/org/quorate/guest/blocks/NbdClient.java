package org.quorate.guest.blocks;

import java.io.Closeable;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Reads and writes an export of QEMU's NBD server on a Unix socket. For one thread; a failed call
 * leaves it unusable. Source: doc/proto.md of the NBD project, "fixed newstyle negotiation" and
 * "structured replies".
 */
public final class NbdClient implements Closeable {
  private static final long OPTION_MAGIC = 0x49484156454f5054L;
  private static final int GREETING_BYTES = 18;
  private static final int FIXED_NEWSTYLE_NO_ZEROES = 3;
  private static final int OPTION_EXPORT_NAME = 1;
  private static final int OPTION_STRUCTURED_REPLY = 8;
  private static final int OPTION_REPLY_BYTES = 20;
  private static final int OPTION_REPLY_TYPE_AT = 12;
  private static final int OPTION_ACK = 1;
  private static final int EXPORT_BYTES = 10;

  private static final int REQUEST_MAGIC = 0x25609513;
  private static final int REQUEST_BYTES = 28;
  private static final int READ = 0;
  private static final int WRITE = 1;
  private static final int FLUSH = 3;
  private static final int WRITE_ZEROES = 6;

  private static final int SIMPLE_REPLY_MAGIC = 0x67446698;
  private static final int STRUCTURED_REPLY_MAGIC = 0x668e33ef;
  private static final int REPLY_BYTES = 16;
  private static final int LAST_CHUNK = 1;
  private static final int CHUNK_NONE = 0;
  private static final int CHUNK_DATA = 1;
  private static final int CHUNK_HOLE = 2;
  private static final int CHUNK_ERROR = 1 << 15;

  /** Hides the latency of network storage; QEMU serves 16 requests of a client at a time. */
  private static final int MAX_IN_FLIGHT = 8;

  private final SocketChannel socket;
  private final long bytes;

  /** The requests whose reply has not been read completely. */
  private int inFlight;

  private long requests;

  // The read in progress: its buffer and offset, and how much of it came as data and as holes.
  private byte[] target = new byte[0];
  private long targetOffset;
  private long dataBytes;
  private long holeBytes;

  private NbdClient(SocketChannel socket, String export) throws IOException {
    this.socket = socket;
    if (receive(GREETING_BYTES).getLong(Long.BYTES) != OPTION_MAGIC) {
      throw unexpected();
    }
    send(ByteBuffer.allocate(Integer.BYTES).putInt(0, FIXED_NEWSTYLE_NO_ZEROES));
    option(OPTION_STRUCTURED_REPLY, new byte[0]);
    if (receive(OPTION_REPLY_BYTES).getInt(OPTION_REPLY_TYPE_AT) != OPTION_ACK) {
      throw unexpected();
    }
    option(OPTION_EXPORT_NAME, export.getBytes(StandardCharsets.UTF_8));
    bytes = receive(EXPORT_BYTES).getLong();
  }

  static NbdClient connect(Path socket, String export) throws IOException {
    SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    try {
      return new NbdClient(channel, export);
    } catch (IOException failed) {
      channel.close();
      throw failed;
    }
  }

  private void option(int option, byte[] value) throws IOException {
    ByteBuffer message = ByteBuffer.allocate(2 * Long.BYTES + value.length);
    send(message.putLong(OPTION_MAGIC).putInt(option).putInt(value.length).put(value).flip());
  }

  /** The size of the export. */
  public long bytes() {
    return bytes;
  }

  /**
   * Reads a range to the start of a buffer.
   *
   * @return false if the whole range is a hole; the buffer then has no defined content
   */
  public boolean read(long offset, byte[] into, int length) throws IOException {
    awaitReplies(0);
    target = into;
    targetOffset = offset;
    dataBytes = 0;
    holeBytes = 0;
    request(READ, offset, length);
    awaitReplies(0);
    if (dataBytes + holeBytes != length) {
      throw unexpected();
    }
    return dataBytes > 0;
  }

  /** Starts a write. A later call reports its failure, {@link #flush} at the latest. */
  public void write(long offset, ByteBuffer data) throws IOException {
    request(WRITE, offset, data.remaining());
    send(data);
  }

  /** As {@link #write}, for zeros. */
  public void writeZeros(long offset, int length) throws IOException {
    request(WRITE_ZEROES, offset, length);
  }

  /** Returns when all writes have succeeded and QEMU has flushed them. */
  public void flush() throws IOException {
    awaitReplies(0); // a flush covers only completed writes
    request(FLUSH, 0, 0);
    awaitReplies(0);
  }

  private void request(int command, long offset, int length) throws IOException {
    awaitReplies(MAX_IN_FLIGHT - 1);
    ByteBuffer request = ByteBuffer.allocate(REQUEST_BYTES).putInt(REQUEST_MAGIC).putInt(command);
    send(request.putLong(requests++).putLong(offset).putInt(length).flip());
    inFlight++;
  }

  private void awaitReplies(int left) throws IOException {
    while (inFlight > left) {
      ByteBuffer reply = receive(REPLY_BYTES);
      switch (reply.getInt()) {
        case SIMPLE_REPLY_MAGIC -> {
          int error = reply.getInt();
          if (error != 0) {
            throw new IOException(errorText(error));
          }
          inFlight--;
        }
        case STRUCTURED_REPLY_MAGIC -> {
          boolean last = (reply.getChar() & LAST_CHUNK) != 0;
          chunk(reply.getChar(), receive(Integer.BYTES).getInt());
          inFlight -= last ? 1 : 0;
        }
        default -> throw unexpected();
      }
    }
  }

  private void chunk(int type, int length) throws IOException {
    if ((type & CHUNK_ERROR) != 0) {
      ByteBuffer error = receive(Integer.BYTES + Short.BYTES);
      String reason = errorText(error.getInt());
      String message = new String(receive(error.getChar()).array(), StandardCharsets.UTF_8);
      // A message with a colon has the original error, which the protocol's few codes may lack.
      throw new IOException(message.contains(": ") ? message : reason);
    }
    switch (type) {
      case CHUNK_NONE -> {}
      case CHUNK_DATA -> {
        int count = length - Long.BYTES;
        fill(ByteBuffer.wrap(target, place(receive(Long.BYTES).getLong(), count), count));
        dataBytes += count;
      }
      case CHUNK_HOLE -> {
        ByteBuffer hole = receive(Long.BYTES + Integer.BYTES);
        int count = hole.getInt(Long.BYTES);
        int at = place(hole.getLong(0), count);
        if (count < target.length) {
          Arrays.fill(target, at, at + count, (byte) 0);
        }
        holeBytes += count;
      }
      default -> throw unexpected();
    }
  }

  /** The position of a chunk in the buffer of the read. */
  private int place(long offset, int count) throws IOException {
    long at = offset - targetOffset;
    if (at < 0 || count < 0 || at > target.length - count) {
      throw unexpected();
    }
    return (int) at;
  }

  private static String errorText(int code) {
    return switch (code) {
      case 1 -> "Operation not permitted";
      case 5 -> "Input/output error";
      case 12 -> "Cannot allocate memory";
      case 28 -> "No space left on device";
      default -> "QEMU reports the NBD error " + code;
    };
  }

  private static IOException unexpected() {
    return new IOException("QEMU's NBD server sent an unexpected reply");
  }

  private void send(ByteBuffer message) throws IOException {
    while (message.hasRemaining()) {
      socket.write(message);
    }
  }

  private ByteBuffer receive(int length) throws IOException {
    ByteBuffer message = ByteBuffer.allocate(length);
    fill(message);
    return message.flip();
  }

  private void fill(ByteBuffer buffer) throws IOException {
    while (buffer.hasRemaining()) {
      if (socket.read(buffer) < 0) {
        throw new IOException("QEMU has closed the connection to the disk");
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
