package org.quorate.api.storagemodel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.function.Consumer;

/**
 * Reports the changes below a directory by their relative paths, as the cluster file system does.
 */
final class FileEvents implements AutoCloseable {
  private final Path root;
  private final WatchService watcher;

  /**
   * @param receiver gets an empty path if anything may have changed
   */
  FileEvents(Path root, Consumer<String> receiver) throws IOException {
    this.root = root;
    watcher = root.getFileSystem().newWatchService();
    watch(root);
    Thread.ofPlatform().daemon().start(() -> report(receiver));
  }

  /** Returns whether it is a directory. */
  private boolean watch(Path path) throws IOException {
    try {
      path.register(
          watcher,
          StandardWatchEventKinds.ENTRY_CREATE,
          StandardWatchEventKinds.ENTRY_MODIFY,
          StandardWatchEventKinds.ENTRY_DELETE);
    } catch (NotDirectoryException | NoSuchFileException none) {
      return false;
    }
    for (Path entry : Host.list(path)) {
      watch(entry);
    }
    return true;
  }

  private void report(Consumer<String> receiver) {
    try {
      while (true) {
        WatchKey key = watcher.take();
        for (WatchEvent<?> event : key.pollEvents()) {
          Path path =
              event.context() instanceof Path name ? ((Path) key.watchable()).resolve(name) : root;
          receiver.accept(watch(path) ? "" : root.relativize(path).toString());
        }
        key.reset();
      }
    } catch (ClosedWatchServiceException | InterruptedException closed) {
      // The test has ended.
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void close() throws IOException {
    watcher.close();
  }
}
