package org.quorate.host.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.quorate.clusterfs.difference.UnifiedDiff;
import org.quorate.model.config.FileText;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * {@code /etc/network/interfaces}, and {@code interfaces.new} with the pending changes. While
 * changes are being applied, {@code interfaces.before} holds the version to roll back to.
 */
public final class NetworkFiles {
  private final Path root;
  private final Path now;
  private final Path wanted;
  private final Path before;

  /**
   * @param root the host's {@code /}
   */
  public NetworkFiles(Path root) {
    this.root = root;
    now = root.resolve("etc/network/interfaces");
    wanted = now.resolveSibling("interfaces.new");
    before = now.resolveSibling("interfaces.before");
  }

  private static Optional<String> read(Path file) throws IOException {
    try {
      return Optional.of(FileText.of(ReadLimit.DEFAULT.readBytes(file)).text());
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
  }

  /** The active configuration. */
  String applied() throws IOException {
    return read(now).orElse(InterfacesText.NONE);
  }

  /** The text with all changes, applied or not. */
  public String text() throws IOException {
    Optional<String> changed = read(wanted);
    return changed.isPresent() ? changed.get() : applied();
  }

  /** The texts of the files that a text of the main file includes, by their paths. */
  Map<Path, String> included(String text) {
    return IncludedFiles.of(root, text);
  }

  /** A text of the main file, followed by the files that it includes. */
  String withIncluded(String text) {
    return text + "\n\n" + String.join("\n\n", included(text).values());
  }

  /** The changes that are not applied, as {@code diff -u} shows them; empty when there are none. */
  public String changes(UnaryOperator<String> view) throws IOException {
    Optional<String> changed = read(wanted);
    return changed.isEmpty()
        ? ""
        : UnifiedDiff.of(
                "etc/network/interfaces",
                view.apply(applied()).getBytes(StandardCharsets.UTF_8),
                view.apply(changed.get()).getBytes(StandardCharsets.UTF_8))
            .text();
  }

  Path active() {
    return now;
  }

  /** The file with the configuration that is applied next. */
  Path pending() {
    return Files.exists(wanted) ? wanted : now;
  }

  public void prepare(String text) throws IOException {
    if (text.equals(applied())) {
      discard();
      return;
    }
    // Unchanged lines keep their bytes, whatever their encoding.
    byte[] old = Files.exists(pending()) ? ReadLimit.DEFAULT.readBytes(pending()) : new byte[0];
    DurableFile.write(wanted, FileText.of(old).bytes(text));
  }

  void discard() throws IOException {
    Files.deleteIfExists(wanted);
  }

  /** The interfaces that the pending changes add, or give another method or other options. */
  Set<String> changedInterfaces() throws IOException {
    List<Stanza> before = InterfacesText.parse(applied()).stanzas();
    return InterfacesText.parse(text()).stanzas().stream()
        .filter(stanza -> before.stream().noneMatch(stanza::hasTheSettingsOf))
        .map(Stanza::name)
        .collect(Collectors.toSet());
  }

  /** Applies {@link InterfacesText#keepingTaps} to both files, since either may be loaded. */
  void keepTaps() throws IOException {
    for (Path file : List.of(now, wanted)) {
      if (Files.exists(file)) {
        FileText old = FileText.of(ReadLimit.DEFAULT.readBytes(file));
        InterfacesText text = InterfacesText.parse(old.text());
        String kept = text.keepingTaps().text();
        if (!kept.equals(text.text())) {
          Path real = file.toRealPath();
          Path half = real.resolveSibling("interfaces.taps");
          Files.copy(
              real, half, StandardCopyOption.COPY_ATTRIBUTES, StandardCopyOption.REPLACE_EXISTING);
          Files.write(
              half, old.bytes(kept), StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.SYNC);
          Files.move(half, real, StandardCopyOption.ATOMIC_MOVE);
        }
      }
    }
  }

  /** Installs the pending changes, and keeps a backup of the previous file. */
  void replace() throws IOException {
    if (Files.exists(wanted)) {
      DurableFile.write(before, applied().getBytes(StandardCharsets.UTF_8));
      DurableFile.sync(wanted);
      install(wanted);
    }
  }

  /** Whether changes are being applied, or were when the daemon exited. */
  boolean isApplying() {
    return Files.exists(before);
  }

  void keep() throws IOException {
    if (Files.deleteIfExists(before)) {
      DurableFile.sync(now.resolveSibling("."));
    }
  }

  /** Restores the previous file; the changes become pending again. */
  void restore() throws IOException {
    if (Files.exists(before)) {
      if (Files.exists(now) && !read(now).equals(read(before))) {
        makePending();
      }
      install(before);
    }
  }

  /**
   * Copies the active file, so that the host has one after a crash at any point. On a full disk it
   * is renamed instead: without the rollback, the node would stay cut off.
   */
  private void makePending() throws IOException {
    try {
      DurableFile.write(
          wanted, ReadLimit.DEFAULT.readBytes(now), Files.getPosixFilePermissions(now));
    } catch (IOException full) {
      Files.move(now, wanted, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** Whether the daemon crashed between the two renames of a rollback. */
  boolean isHalfRestored() {
    return isApplying() && !Files.exists(now) && Files.exists(wanted);
  }

  private void install(Path file) throws IOException {
    Files.move(file, now, StandardCopyOption.ATOMIC_MOVE);
    DurableFile.sync(now.resolveSibling("."));
  }
}
