package org.quorate.cluster.membership;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.locks.ReentrantLock;
import org.quorate.cluster.config.ClusterFiles;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;

/**
 * The record of an unfinished cluster creation or join. It is durable before the first change, so
 * that the operation is completed or rolled back after a power failure.
 */
public final class FormationState {
  /** The command that started the operation. */
  enum Kind {
    CREATE,
    JOIN
  }

  /**
   * The recorded operation.
   *
   * @param target the new cluster's name, or the member that was contacted
   * @param secret by which the cluster recognizes the admitted node; empty for CREATE
   * @param votes that the node gets once it has joined
   * @param backup the backup location of its own database; empty while nothing is changed here
   */
  record Work(Kind kind, String target, Secret secret, int votes, String backup) {
    Work withBackup(Path directory) {
      return new Work(kind, target, secret, votes, directory.toString());
    }

    @Override
    public String toString() {
      return kind + " " + target;
    }
  }

  /** For the cluster's database, the copy of this node's own and Corosync's files. */
  private static final long REQUIRED_SPACE = 16L << 20;

  private final Path file;
  private final long requiredSpace;

  /** Held by the command that runs the operation, or by the daemon after a restart. */
  final ReentrantLock lock = new ReentrantLock();

  /**
   * @param directory that of the node's own database
   */
  FormationState(Path directory) {
    this(directory, REQUIRED_SPACE);
  }

  /**
   * @param requiredSpace bytes that have to be free on the directory's disk before anything begins
   */
  FormationState(Path directory, long requiredSpace) {
    this.file = directory.resolve("quorate-unfinished");
    this.requiredSpace = requiredSpace;
  }

  boolean exists() {
    return Files.exists(file);
  }

  Optional<Work> work() throws IOException {
    Properties fields = new Properties();
    try {
      fields.load(new StringReader(ReadLimit.DEFAULT.readString(file)));
    } catch (NoSuchFileException none) {
      return Optional.empty();
    } catch (IllegalArgumentException damaged) {
      throw new IOException(file + " is corrupt: remove it", damaged);
    }
    try {
      return Optional.of(
          new Work(
              Kind.valueOf(fields.getProperty("kind", "")),
              fields.getProperty("target", ""),
              Secret.of(fields.getProperty("secret", "")),
              Integer.parseInt(fields.getProperty("votes", "1")),
              fields.getProperty("backup", "")));
    } catch (IllegalArgumentException damaged) {
      throw new IOException(file + " is corrupt: remove it", damaged);
    }
  }

  Optional<Work> work(Kind kind) throws IOException {
    return work().filter(work -> work.kind() == kind);
  }

  /**
   * Records the start or the progress of the operation.
   *
   * @throws IOException also if the disk is too full to begin
   */
  void begin(Work work) throws IOException {
    Path directory = Files.createDirectories(file.toAbsolutePath().getParent());
    long free = Files.getFileStore(directory).getUnallocatedSpace();
    if (free < requiredSpace && !Files.exists(file)) {
      throw new ExplainedIOException(
          Message.of(
              "join.no-space",
              "nothing was changed: the file system of {directory} has {free} MB free, and {needed} MB are needed: free up space there",
              directory,
              free >> 20,
              requiredSpace >> 20));
    }
    Properties fields = new Properties();
    fields.setProperty("kind", work.kind().name());
    fields.setProperty("target", work.target());
    fields.setProperty("secret", work.secret().reveal());
    fields.setProperty("votes", Integer.toString(work.votes()));
    fields.setProperty("backup", work.backup());
    StringBuilder text = new StringBuilder();
    for (String name : fields.stringPropertyNames()) {
      text.append(name).append('=').append(fields.getProperty(name)).append('\n');
    }
    DurableFile.write(file, text.toString().getBytes(StandardCharsets.UTF_8), ClusterFiles.SECRET);
  }

  void done() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException stuck) {
      throw new UncheckedIOException(stuck);
    }
  }
}
