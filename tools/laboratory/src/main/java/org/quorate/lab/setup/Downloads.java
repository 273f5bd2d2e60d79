package org.quorate.lab.setup;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.CommandLock;

/** Shares the first lab's downloads with all other labs. */
final class Downloads {
  private static final Duration COPY_LIMIT = Duration.ofMinutes(2);

  private Downloads() {}

  /**
   * Copies the guests' kernel and initramfs into that lab, unless it has them. Both appear under
   * their names only when they are complete, so a download in progress does no harm.
   */
  static void share(LabPaths paths) throws IOException {
    Path fetched = paths.home().resolve(".lab/cache");
    if (!Files.isDirectory(fetched)) {
      return;
    }
    Files.createDirectories(paths.cache());
    try (var unused = CommandLock.on(paths.cache().resolve("lock"));
        DirectoryStream<Path> complete =
            Files.newDirectoryStream(fetched, "{kernel,initrd-*.gz}")) {
      for (Path source : complete) {
        Path target = paths.cache().resolve(source.getFileName().toString());
        if (!Files.exists(target)) {
          copy(source, target);
        }
      }
    }
  }

  private static void copy(Path source, Path target) throws IOException {
    Path partial = target.resolveSibling("copy.new");
    var removed = Command.of("rm", "-rf", partial.toString()).within(COPY_LIMIT).check();
    var copied =
        Command.of("cp", "-a", source.toString(), partial.toString()).within(COPY_LIMIT).check();
    Files.move(partial, target, StandardCopyOption.ATOMIC_MOVE);
  }
}
