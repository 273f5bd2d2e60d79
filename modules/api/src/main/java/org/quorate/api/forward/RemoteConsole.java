package org.quorate.api.forward;

import java.io.IOException;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;
import org.quorate.api.console.ConsoleBackend;

/** A console that another node serves. */
final class RemoteConsole implements ConsoleBackend, WebSocket.Listener {
  private static final byte[] END = new byte[0];

  /** Buffers one chunk while the previous one is sent, so a slow client applies backpressure. */
  private final BlockingQueue<byte[]> pieces = new LinkedBlockingQueue<>();

  private @Nullable WebSocket there;

  /** Call before anything else, with the connection that reports here. */
  RemoteConsole with(WebSocket socket) {
    there = socket;
    return this;
  }

  @Override
  public void onOpen(WebSocket socket) {
    socket.request(1);
  }

  @Override
  public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
    if (data.hasRemaining()) {
      byte[] piece = new byte[data.remaining()];
      data.get(piece);
      pieces.add(piece);
    } else {
      socket.request(1);
    }
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
    pieces.add(END);
    return null;
  }

  @Override
  public void onError(WebSocket socket, Throwable broken) {
    pieces.add(END);
  }

  @Override
  public void receive(Client client) throws IOException, InterruptedException {
    for (byte[] piece = pieces.take(); piece != END; piece = pieces.take()) {
      client.take(piece);
      socket().request(1);
    }
  }

  @Override
  public void send(byte[] piece, Client client) throws IOException {
    try {
      var unused = socket().sendBinary(ByteBuffer.wrap(piece), true).get();
    } catch (ExecutionException broken) {
      throw new IOException("the other node closed the console", broken);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", stop);
    }
  }

  private WebSocket socket() throws IOException {
    if (there == null) {
      throw new IOException("the console is not open");
    }
    return there;
  }

  @Override
  public void close() {
    if (there != null) {
      there.abort();
    }
    pieces.add(END);
  }
}
