package org.quorate.model.tree;

import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.model.config.SectionConfig;

/** One file of sections, changed under the cluster's lock. */
public final class SectionFile {
  private final Tree tree;
  private final FileLock lock;
  private final String path;

  /**
   * @param path below {@code /etc/pve}
   */
  public SectionFile(Tree tree, FileLock lock, String path) {
    this.tree = tree;
    this.lock = lock;
    this.path = path;
  }

  /** The files among which it lies. */
  public Tree tree() {
    return tree;
  }

  private String text() throws IOException {
    return tree.read(path).orElse("");
  }

  /** What the file says now. */
  public SectionConfig read() throws IOException {
    return SectionConfig.parse(text());
  }

  /** What clients give back, so that they change only what they have seen. */
  public String digest() throws IOException {
    return TextDigest.of(text());
  }

  /**
   * Changes the file under the cluster's lock; sections and keys that nobody here knows stay.
   *
   * @param seen the digest that the file must have; empty when any will do
   */
  public void edit(Optional<String> seen, UnaryOperator<SectionConfig> edit) {
    lock.edit(
        path,
        () -> {
          String before = text();
          TextDigest.require(seen, before);
          String after = edit.apply(SectionConfig.parse(before)).text();
          if (!after.equals(before)) {
            int directory = path.lastIndexOf('/');
            if (directory > 0) {
              tree.directories(path.substring(0, directory));
            }
            FileReserve.write(tree, path, before, after);
          }
        });
  }
}
