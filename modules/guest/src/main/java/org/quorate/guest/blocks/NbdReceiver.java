package org.quorate.guest.blocks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The server's side of one NBD connection to an export that can only be written. */
final class NbdReceiver {
  private static final long OPTION_REPLY_MAGIC = 0x3e889045565a9L;
  private static final int OPTION_REPLY_BYTES = 20;
  private static final int OPTION_GO = 7;
  private static final int REPLY_ACK = 1;
  private static final int REPLY_INFO = 3;
  private static final int REPLY_UNSUPPORTED = 0x80000001;
  private static final int EXPORT_INFO_BYTES = 12;
  private static final short HAS_FLAGS_AND_WRITE_ZEROES = 0x41;

  /** QEMU's options are names of at most 4 KiB. */
  private static final int MAX_OPTION_BYTES = 8 << 10;

  private final NbdSocket socket;
  private final long bytes;
  private final StreamedCopy.Sink sink;
  private final byte[] cluster = new byte[StreamedCopy.CLUSTER_BYTES];

  NbdReceiver(NbdSocket socket, long bytes, StreamedCopy.Sink sink) {
    this.socket = socket;
    this.bytes = bytes;
    this.sink = sink;
  }

  /** Returns when the client disconnects. A write is confirmed after the sink has taken it. */
  void serve() throws IOException {
    negotiate();
    while (true) {
      ByteBuffer request = socket.receive(NbdSocket.REQUEST_BYTES);
      if (request.getInt() != NbdSocket.REQUEST_MAGIC) {
        throw NbdSocket.unexpected();
      }
      int command = request.getInt() & 0xffff; // the flags are only hints
      if (command == NbdSocket.DISCONNECT) {
        return;
      }
      long cookie = request.getLong();
      write(command, request.getLong(), Integer.toUnsignedLong(request.getInt()));
      ByteBuffer reply = ByteBuffer.allocate(NbdSocket.REPLY_BYTES);
      socket.send(reply.putInt(NbdSocket.REPLY_MAGIC).putInt(0).putLong(cookie).flip());
    }
  }

  private void write(int command, long offset, long length) throws IOException {
    long end = offset + length;
    if ((command != NbdSocket.WRITE && command != NbdSocket.WRITE_ZEROES)
        || offset < 0
        || offset > bytes - length
        || offset % cluster.length != 0
        || (end % cluster.length != 0 && end != bytes)) {
      throw NbdSocket.unexpected();
    }
    for (long at = offset; at < end; at += cluster.length) {
      if (command == NbdSocket.WRITE_ZEROES) {
        sink.zeros(at / cluster.length);
      } else {
        int count = (int) Math.min(cluster.length, end - at);
        socket.fill(ByteBuffer.wrap(cluster, 0, count));
        Arrays.fill(cluster, count, cluster.length, (byte) 0);
        sink.data(at / cluster.length, cluster);
      }
    }
  }

  private void negotiate() throws IOException {
    socket.send(
        ByteBuffer.allocate(NbdSocket.GREETING_BYTES)
            .putLong(NbdSocket.GREETING_MAGIC)
            .putLong(NbdSocket.OPTION_MAGIC)
            .putShort((short) NbdSocket.FIXED_NEWSTYLE_NO_ZEROES)
            .flip());
    var clientFlags = socket.receive(Integer.BYTES);
    for (int option = nextOption(); option != OPTION_GO; option = nextOption()) {
      answer(option, REPLY_UNSUPPORTED, new byte[0]);
    }
    ByteBuffer export = ByteBuffer.allocate(EXPORT_INFO_BYTES).putShort((short) 0);
    answer(
        OPTION_GO, REPLY_INFO, export.putLong(bytes).putShort(HAS_FLAGS_AND_WRITE_ZEROES).array());
    answer(OPTION_GO, REPLY_ACK, new byte[0]);
  }

  private int nextOption() throws IOException {
    ByteBuffer header = socket.receive(NbdSocket.OPTION_BYTES);
    long magic = header.getLong();
    int option = header.getInt();
    int length = header.getInt();
    if (magic != NbdSocket.OPTION_MAGIC || length < 0 || length > MAX_OPTION_BYTES) {
      throw NbdSocket.unexpected();
    }
    var value = socket.receive(length);
    return option;
  }

  private void answer(int option, int type, byte[] value) throws IOException {
    ByteBuffer reply = ByteBuffer.allocate(OPTION_REPLY_BYTES + value.length);
    reply.putLong(OPTION_REPLY_MAGIC).putInt(option).putInt(type).putInt(value.length);
    socket.send(reply.put(value).flip());
  }
}
