package org.quorate.corosync.status;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * What keeps this node outside its cluster, as quorate-api found out, for {@code pvecm status}: a
 * sentence in a file below /run/quorate, so that it is there when quorate-api does not run.
 */
public final class IsolationReason {
  private static final Path RUN = Path.of("/run/quorate");

  private final Path file;

  /** Is there while the cluster does not have this node any more. */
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

  /** Whether the cluster does not have this node any more. */
  public boolean isRemoved() {
    return Files.exists(removed);
  }

  /** As {@link #because}, when the cluster does not have this node any more. */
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
