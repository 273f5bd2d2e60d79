package org.quorate.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * One host's path to a shared image, as a file on FUSE. While it is stalled, the next write to the
 * first sector and all later data requests are queued, as on a multipath device without paths.
 * Needs root and Python.
 */
public final class QueuedFile implements AutoCloseable {
  private final Path flag;
  private final Process server;
  private final BufferedReader events;

  /**
   * @param file is created, and shows the image
   */
  public QueuedFile(Path image, Path file) throws IOException {
    flag = Path.of(file + ".stalled");
    Files.createFile(file);
    try (InputStream script = QueuedFile.class.getResourceAsStream("queued-file.py")) {
      String program = new String(Objects.requireNonNull(script).readAllBytes(), UTF_8);
      server =
          new ProcessBuilder("python3", "-c", program, "" + image, "" + file, "" + flag)
              .redirectErrorStream(true)
              .start();
    }
    events = server.inputReader();
    expect("mounted");
  }

  private void expect(String event) throws IOException {
    await(event).atMost(Patience.LIMIT).until(events::ready);
    String line = events.readLine();
    if (!event.equals(line)) {
      throw new IOException("expected '" + event + "' from the FUSE server, got: " + line);
    }
  }

  /** Starts to queue. */
  public void stall() throws IOException {
    Files.createFile(flag);
  }

  /** Waits until a write is queued. */
  public void awaitQueued() throws IOException {
    expect("queued");
  }

  /** Returns when the queued requests have reached the image. */
  public void resume() throws IOException {
    Files.delete(flag);
    expect("served");
  }

  /** Fails the queued requests, which never reach the image, as a reset of their host does. */
  @Override
  public void close() throws IOException {
    server.getOutputStream().close();
    await().atMost(Patience.LIMIT).until(() -> !server.isAlive());
  }
}
