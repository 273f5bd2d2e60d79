package org.quorate.lab.process;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/** An exclusive lock between lab commands. The kernel releases it when its process ends. */
public final class CommandLock implements AutoCloseable {
  /**
   * Stored in /run like the names of network namespaces, so that exactly the labs that share those
   * names share the lock.
   */
  private static final Path NAMESPACES = Path.of("/run/quorate-lab.lock");

  private final FileChannel channel;

  private CommandLock(FileChannel channel) {
    this.channel = channel;
  }

  /** Takes the lock for creating or removing a lab's namespaces. It is not reentrant. */
  public static CommandLock onNamespaces() throws IOException {
    return on(NAMESPACES);
  }

  /** Takes the lock on {@code file}, and says so if it has to wait. It is not reentrant. */
  @SuppressWarnings("SystemOut") // a command that waits has to say why
  public static CommandLock on(Path file) throws IOException {
    FileChannel channel = FileChannel.open(file, CREATE, WRITE);
    try {
      if (channel.tryLock() == null) {
        System.err.println("lab: waiting for another lab command, which holds " + file);
        var unused = channel.lock();
      }
      return new CommandLock(channel);
    } catch (IOException | RuntimeException failed) {
      channel.close();
      throw failed;
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
