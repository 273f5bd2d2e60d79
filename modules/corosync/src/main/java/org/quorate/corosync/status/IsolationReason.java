package org.quorate.corosync.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * Why this node cannot join its cluster, as determined by quorate-api, for {@code pvecm status}.
 * The sentence is stored in a file below /run/quorate, so it is available when quorate-api is not
 * running.
 */
public final class IsolationReason {
  private static final Path RUN = Path.of("/run/quorate");

  private final Path file;

  /** A marker file that exists while this node is removed from the cluster. */
  private final Path removed;

  /**
   * @param run usually /run/quorate
   */
  public IsolationReason(Path run) {
    this.file = run.resolve("outside-the-cluster");
    this.removed = run.resolve("removed-from-the-cluster");
  }

  public static IsolationReason ofThisNode() {
    return new IsolationReason(RUN);
  }

  /** The sentence, while there is one. */
  public Optional<String> why() {
    try {
      return Optional.of(ReadLimit.DEFAULT.readString(file).strip())
          .filter(text -> !text.isEmpty());
    } catch (IOException none) {
      return Optional.empty();
    }
  }

  /** Whether this node has been removed from the cluster. */
  public boolean isRemoved() {
    return Files.exists(removed);
  }

  /** As {@link #because}, for a node that has been removed from the cluster. */
  public boolean becauseRemoved(String sentence) throws IOException {
    boolean news = because(sentence);
    Files.write(removed, new byte[0]);
    return news;
  }

  /** Remembers the sentence; returns whether it is a new one. */
  public boolean because(String sentence) throws IOException {
    if (why().filter(sentence::equals).isPresent()) {
      return false;
    }
    DurableFile.writeUnsynced(file, sentence + "\n");
    return true;
  }

  public void over() throws IOException {
    Files.deleteIfExists(file);
    Files.deleteIfExists(removed);
  }
}
