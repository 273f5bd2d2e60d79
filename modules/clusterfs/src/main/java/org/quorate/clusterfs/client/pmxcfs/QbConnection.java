package org.quorate.clusterfs.client.pmxcfs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.Arrays;

/** A connection of libqb's client to the service {@code pve2}; for one thread at a time. */
final class QbConnection implements AutoCloseable {
  private static final String SERVICE = "pve2";
  private static final String SO_NAME = "libqb.so.100";

  /** The largest value, its names and the header fit; the memory is shared with the daemon. */
  private static final int MESSAGE_MAX = 128 << 10;

  /** Nothing is delivered while a membership forms. */
  private static final int TIMEOUT_MS = 10_000;

  private static final int REQUEST_HEADER = 16;
  private static final int ANSWER_HEADER = 24;

  /**
   * The daemon's response.
   *
   * @param errno 0 on success
   */
  record Answer(int errno, byte[] data) {}

  private final Functions functions;
  private final MemorySegment connection;

  private QbConnection(Functions functions, MemorySegment connection) {
    this.functions = functions;
    this.connection = connection;
  }

  static QbConnection open() throws IOException {
    Functions functions = Functions.find();
    MemorySegment connection = functions.connect();
    if (connection.equals(MemorySegment.NULL)) {
      throw new IOException(
          "the cluster file system does not respond: see 'systemctl status pve-cluster'");
    }
    return new QbConnection(functions, connection);
  }

  /**
   * Sends a request and waits for the response.
   *
   * @throws IOException if there is none; the connection is then unusable
   */
  Answer ask(int id, byte[] body) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      long size = (long) REQUEST_HEADER + body.length;
      MemorySegment message = arena.allocate(size, 8);
      message.set(JAVA_INT, 0, id);
      message.set(JAVA_INT, 8, (int) size);
      MemorySegment.copy(body, 0, message, JAVA_BYTE, REQUEST_HEADER, body.length);
      MemorySegment vector = arena.allocate(16, 8); // struct iovec { void *base; size_t length; }
      vector.set(ADDRESS, 0, message);
      vector.set(JAVA_LONG, 8, size);
      MemorySegment answer = arena.allocate(MESSAGE_MAX, 8);
      long received = functions.ask(connection, vector, answer);
      if (received < ANSWER_HEADER) {
        throw new IOException("the cluster file system did not respond: errno " + -received);
      }
      byte[] bytes = answer.asSlice(0, received).toArray(JAVA_BYTE);
      return new Answer(
          -answer.get(JAVA_INT, 16), Arrays.copyOfRange(bytes, ANSWER_HEADER, bytes.length));
    }
  }

  @Override
  public void close() {
    functions.disconnect(connection);
  }

  /** The functions of libqb's client (qb/qbipcc.h). */
  private record Functions(
      MethodHandle ipccConnect, MethodHandle ipccSendvRecv, MethodHandle ipccDisconnect) {
    static Functions find() throws IOException {
      try {
        SymbolLookup library = SymbolLookup.libraryLookup(SO_NAME, Arena.global());
        Linker linker = Linker.nativeLinker();
        return new Functions(
            linker.downcallHandle(
                library.findOrThrow("qb_ipcc_connect"),
                FunctionDescriptor.of(ADDRESS, ADDRESS, JAVA_LONG)),
            linker.downcallHandle(
                library.findOrThrow("qb_ipcc_sendv_recv"),
                FunctionDescriptor.of(
                    JAVA_LONG, ADDRESS, ADDRESS, JAVA_INT, ADDRESS, JAVA_LONG, JAVA_INT)),
            linker.downcallHandle(
                library.findOrThrow("qb_ipcc_disconnect"), FunctionDescriptor.ofVoid(ADDRESS)));
      } catch (IllegalArgumentException missing) {
        throw new IOException(
            "the library " + SO_NAME + " is missing: install the package libqb100", missing);
      }
    }

    MemorySegment connect() {
      try (Arena arena = Arena.ofConfined()) {
        return (MemorySegment)
            ipccConnect.invokeExact(arena.allocateFrom(SERVICE), (long) MESSAGE_MAX);
      } catch (Throwable impossible) {
        throw failed(impossible);
      }
    }

    long ask(MemorySegment connection, MemorySegment vector, MemorySegment answer) {
      try {
        return (long)
            ipccSendvRecv.invokeExact(connection, vector, 1, answer, answer.byteSize(), TIMEOUT_MS);
      } catch (Throwable impossible) {
        throw failed(impossible);
      }
    }

    void disconnect(MemorySegment connection) {
      try {
        ipccDisconnect.invokeExact(connection);
      } catch (Throwable impossible) {
        throw failed(impossible);
      }
    }

    private static IllegalStateException failed(Throwable impossible) {
      return new IllegalStateException("cannot call a libqb function", impossible);
    }
  }
}
