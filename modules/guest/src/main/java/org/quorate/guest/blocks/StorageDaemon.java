package org.quorate.guest.blocks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.process.PidFile;
import org.quorate.guest.process.QemuProcess;
import org.quorate.model.process.Program;

/** QEMU's block layer without a guest; it ends with this. */
public final class StorageDaemon implements AutoCloseable {
  private static final Duration START = Duration.ofSeconds(30);
  private static final Duration QUIT = Duration.ofSeconds(30);
  private static final String DIRECTORY = "blocks-";
  private static final String MONITOR = "qmp";

  /** The socket of a qemu-nbd in such a directory. */
  public static final String NBD = "nbd";

  private static final String PID = "pid";

  private final Path directory;
  private final Blocks blocks;

  private StorageDaemon(Path directory, Blocks blocks) {
    this.directory = directory;
    this.blocks = blocks;
  }

  /**
   * Returns when it answers.
   *
   * @param in a directory for what it needs while it runs
   */
  public static StorageDaemon start(Path in) throws IOException, InterruptedException {
    Path directory = newDirectory(in);
    Path socket = directory.resolve(MONITOR);
    Program.Result result =
        Program.run(
            List.of(
                "qemu-storage-daemon",
                "--daemonize",
                "--pidfile",
                pidFile(directory).toString(),
                "--chardev",
                "socket,id=qmp,server=on,wait=off,path=" + socket.toString().replace(",", ",,"),
                "--monitor",
                "chardev=qmp"),
            START);
    if (result.exitCode() != 0) {
      end(directory);
      throw new IOException("qemu-storage-daemon: " + result.errors());
    }
    return new StorageDaemon(directory, new Blocks(socket));
  }

  /**
   * Makes the directory of a QEMU tool that runs in the background, where {@link #endLeftOver}
   * finds it. The tool gets {@link #pidFile} as an argument of its own.
   */
  public static Path newDirectory(Path in) throws IOException {
    Files.createDirectories(in);
    return Files.createTempDirectory(in, DIRECTORY);
  }

  public static Path pidFile(Path directory) {
    return directory.resolve(PID);
  }

  public Blocks blocks() {
    return blocks;
  }

  @Override
  public void close() throws IOException {
    end(directory);
  }

  /** Ends those that outlived who started them: they keep guests from their disks. */
  public static void endLeftOver(Path in) throws IOException {
    try (DirectoryStream<Path> left = Files.newDirectoryStream(in, DIRECTORY + "*")) {
      for (Path directory : left) {
        end(directory);
      }
    } catch (NoSuchFileException none) {
      // Nothing was ever started there.
    }
  }

  /** Ends the tool of that directory, and removes the directory. */
  public static void end(Path directory) throws IOException {
    Path pid = pidFile(directory);
    Optional<ProcessHandle> process = PidFile.end(pid, pid.toString());
    try {
      // Not onExit(): for what is not its child the JDK looks only every 300 ms or less often.
      if (process.isPresent() && !QemuProcess.awaitEnd(process.get(), QUIT)) {
        process.get().destroyForcibly();
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
    // Besides its sockets there may be other files of the tool, such as a ZeroFilter's tables.
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        Files.deleteIfExists(file);
      }
    } catch (NoSuchFileException endedBefore) {
      return;
    }
    Files.deleteIfExists(directory);
  }
}
