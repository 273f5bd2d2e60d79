package org.quorate.tree.identity;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import org.quorate.linux.process.Deadline;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.tree.Mount;
import org.quorate.tree.Tree;
import org.quorate.tree.batch.ReplicatedWrite;

/**
 * Identifies this cluster to remotes and in its backups. Unlike its name and CA, it is unique and
 * never changes. A rebuilt cluster gets it back with its configuration.
 *
 * @param etcPve normally {@code /etc/pve}
 */
public record ClusterIdentity(Path etcPve) {
  public static final String PATH = "priv/remotes/cluster-identity";

  private static final Duration PAUSE = Duration.ofMillis(20);

  /** Empty until it is first needed, so that a new cluster can still take that of an old one. */
  public Optional<String> read() throws IOException {
    return Mount.file(etcPve.resolve(PATH))
        .map(file -> file.text().strip())
        .filter(text -> text.matches("[0-9a-f-]{36}"));
  }

  /** Creates it if there is none; of several nodes that do so at once, all get the same. */
  public String require() throws IOException {
    Optional<String> known = read();
    if (known.isPresent()) {
      return known.get();
    }
    Path file = etcPve.resolve(PATH);
    String identity = UUID.randomUUID().toString();
    byte[] content = (identity + "\n").getBytes(StandardCharsets.UTF_8);
    Files.createDirectories(file.resolveSibling(""));
    try {
      Files.write(file, content, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
      return identity;
    } catch (FileAlreadyExistsException faster) {
      Deadline deadline = Deadline.after(Tree.LIMIT);
      while (read().isEmpty() && !deadline.hasPassed()) {
        Uninterruptible.run(() -> Thread.sleep(PAUSE));
      }
    }
    if (read().isEmpty()) { // its creator died before it wrote the content
      ReplicatedWrite.replace(file, content);
    }
    return read().orElse(identity);
  }
}
