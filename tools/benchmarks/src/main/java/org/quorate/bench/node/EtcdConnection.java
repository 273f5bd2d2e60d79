package org.quorate.bench.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;

/**
 * Stores values in the node's etcd over gRPC, as its own clients do; its JSON gateway would slow it
 * down. This is the least of HTTP/2 (RFC 9113) for one small request at a time.
 */
final class EtcdConnection implements AutoCloseable {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int GOAWAY = 7;
  private static final int WINDOW_UPDATE = 8;
  private static final int END_STREAM = 1;
  private static final int ACK = 1;
  private static final int END_HEADERS = 4;

  /** Enough for all responses of a run. */
  private static final int WINDOW_BYTES = 1 << 30;

  private static final int TIMEOUT_MILLIS = 20_000;

  private static final byte[] PUT =
      headers(
          ":method", "POST",
          ":scheme", "http",
          ":path", "/etcdserverpb.KV/Put",
          ":authority", "localhost",
          "content-type", "application/grpc",
          "te", "trailers");

  private final Socket socket;
  private final DataInputStream in;

  /** Frames that go out with the next request. */
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  /** The last request's stream; a client uses the odd numbers. */
  private int stream = -1;

  EtcdConnection(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
    frame(SETTINGS, 0, 0, new byte[0]);
    frame(WINDOW_UPDATE, 0, 0, ByteBuffer.allocate(4).putInt(WINDOW_BYTES).array());
  }

  /** Returns whether etcd has acknowledged the value: a failed call has no response message. */
  boolean put(String key, byte[] value) throws IOException {
    ByteArrayOutputStream request = new ByteArrayOutputStream();
    field(request, 1, key.getBytes(US_ASCII));
    field(request, 2, value);
    ByteBuffer message = ByteBuffer.allocate(5 + request.size()).put((byte) 0);
    stream += 2;
    frame(HEADERS, END_HEADERS, stream, PUT);
    frame(
        DATA,
        END_STREAM,
        stream,
        message.putInt(request.size()).put(request.toByteArray()).array());
    out.writeTo(socket.getOutputStream());
    out.reset();
    boolean answered = false;
    while (true) {
      int head = in.readInt();
      int type = head & 0xFF;
      int flags = in.readUnsignedByte();
      boolean own = in.readInt() == stream;
      byte[] payload = in.readNBytes(head >>> 8);
      if (type == GOAWAY || (type == RST_STREAM && own)) {
        throw new IOException("etcd ended the connection");
      }
      if ((type == SETTINGS || type == PING) && (flags & ACK) == 0) {
        frame(type, ACK, 0, type == PING ? payload : new byte[0]);
      }
      answered |= own && type == DATA && payload.length > 0;
      if (own && type == HEADERS && (flags & END_STREAM) != 0) {
        return answered;
      }
    }
  }

  private void frame(int type, int flags, int streamId, byte[] payload) {
    ByteBuffer head = ByteBuffer.allocate(9).putInt(payload.length << 8 | type);
    out.writeBytes(head.put((byte) flags).putInt(streamId).array());
    out.writeBytes(payload);
  }

  /** A field of bytes in Protocol Buffers. */
  private static void field(ByteArrayOutputStream message, int number, byte[] bytes) {
    message.write(number << 3 | 2);
    int length = bytes.length;
    for (; length >= 0x80; length >>= 7) {
      message.write(length | 0x80);
    }
    message.write(length);
    message.writeBytes(bytes);
  }

  /** Short names and values as literals (RFC 7541, section 6.2.2). */
  private static byte[] headers(String... namesAndValues) {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    for (int i = 0; i < namesAndValues.length; i++) {
      if (i % 2 == 0) {
        block.write(0);
      }
      block.write(namesAndValues[i].length());
      block.writeBytes(namesAndValues[i].getBytes(US_ASCII));
    }
    return block.toByteArray();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
