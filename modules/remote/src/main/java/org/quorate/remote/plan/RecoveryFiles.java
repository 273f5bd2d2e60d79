package org.quorate.remote.plan;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.model.InvalidInput;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.Tree;

/** The JSON files in {@code /etc/pve/recovery}, which only Quorate writes. */
public final class RecoveryFiles {
  private static final String DIRECTORY = "recovery";

  private final Tree tree;
  private final FileLock lock;

  public RecoveryFiles(Tree tree, FileLock lock) {
    this.tree = tree;
    this.lock = lock;
  }

  /**
   * @throws InvalidInput if the file is damaged
   */
  public <T> Optional<T> read(String name, Class<T> type) throws IOException {
    return tree.read(path(name)).map(text -> PlanJson.read(text, type, "/etc/pve/" + path(name)));
  }

  /** As {@link #read}; a damaged file counts as missing, so that it is replaced. */
  public <T> Optional<T> readIfValid(String name, Class<T> type) throws IOException {
    try {
      return read(name, type);
    } catch (InvalidInput damaged) {
      return Optional.empty();
    }
  }

  /**
   * Changes a file under the cluster's lock, which is not taken if nothing would change.
   *
   * @param change may be called twice; empty stands for no file
   */
  public <T> void edit(String name, Class<T> type, UnaryOperator<Optional<T>> change)
      throws IOException {
    Optional<T> seen = readIfValid(name, type);
    if (change.apply(seen).equals(seen) && seen.isPresent()) {
      return;
    }
    lock.edit(
        path(name),
        () -> {
          Optional<T> after = change.apply(readIfValid(name, type));
          if (after.isEmpty()) {
            tree.remove(path(name));
          } else {
            tree.directories(DIRECTORY);
            tree.write(path(name), PlanJson.text(after.get()) + "\n");
          }
        });
  }

  /** The plans that have a file with this suffix. */
  List<PlanName> plans(String suffix) throws IOException {
    return tree.list(DIRECTORY).stream()
        .filter(file -> file.endsWith(suffix))
        .map(file -> file.substring(0, file.length() - suffix.length()))
        .filter(PlanName::isValid)
        .map(PlanName::new)
        .toList();
  }

  private static String path(String name) {
    return DIRECTORY + "/" + name;
  }
}
