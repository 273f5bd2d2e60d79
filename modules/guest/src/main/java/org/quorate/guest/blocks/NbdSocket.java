package org.quorate.guest.blocks;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * One end of an NBD connection with QEMU, and the protocol's numbers. Source: doc/proto.md of the
 * NBD project, with fixed newstyle negotiation and simple replies.
 */
record NbdSocket(SocketChannel channel) implements Closeable {
  static final long GREETING_MAGIC = 0x4e42444d41474943L;
  static final long OPTION_MAGIC = 0x49484156454f5054L;
  static final int GREETING_BYTES = 18;
  static final int FIXED_NEWSTYLE_NO_ZEROES = 3;
  static final int OPTION_BYTES = 16;

  static final int REQUEST_MAGIC = 0x25609513;
  static final int REQUEST_BYTES = 28;
  static final int WRITE = 1;
  static final int DISCONNECT = 2;
  static final int FLUSH = 3;
  static final int WRITE_ZEROES = 6;

  static final int REPLY_MAGIC = 0x67446698;
  static final int REPLY_BYTES = 16;
  static final int EIO = 5;
  static final int ENOSPC = 28;

  void send(ByteBuffer message) throws IOException {
    while (message.hasRemaining()) {
      channel.write(message);
    }
  }

  ByteBuffer receive(int length) throws IOException {
    ByteBuffer message = ByteBuffer.allocate(length);
    fill(message);
    return message.flip();
  }

  void fill(ByteBuffer buffer) throws IOException {
    while (buffer.hasRemaining()) {
      if (channel.read(buffer) < 0) {
        throw new IOException("QEMU has closed the connection to the disk");
      }
    }
  }

  static IOException unexpected() {
    return new IOException("QEMU sent an unexpected NBD message");
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
