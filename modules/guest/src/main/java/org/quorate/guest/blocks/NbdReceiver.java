package org.quorate.guest.blocks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The server's side of one NBD connection to an export that can only be written. */
final class NbdReceiver {

  private static final short HAS_FLAGS_AND_WRITE_ZEROES = 0x41;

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
      NbdSocket.Request request = socket.nextRequest();
      if (request.command() == NbdSocket.DISCONNECT) {
        return;
      }
      if (!request.isWithin(bytes)) {
        throw NbdSocket.unexpected();
      }
      write(request.command(), request.offset(), request.length());
      socket.reply(request, 0);
    }
  }

  private void write(int command, long offset, long length) throws IOException {
    long end = offset + length;
    if ((command != NbdSocket.WRITE && command != NbdSocket.WRITE_ZEROES)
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
    NbdOption.greet(socket);
    NbdOption option = NbdOption.next(socket);
    for (; option.type() != NbdOption.GO; option = NbdOption.next(socket)) {
      option.answer(NbdOption.UNSUPPORTED);
    }
    option.describeExport(bytes, HAS_FLAGS_AND_WRITE_ZEROES);
    option.answer(NbdOption.ACK);
  }
}
