package org.quorate.bench.clusterfs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.Row;
import org.quorate.clusterfs.RowChange;
import org.quorate.clusterfs.sqlite.SqliteStore;

/** A node's database with many files in it, as if they had been written one by one. */
public final class FilledDatabase implements AutoCloseable {
  private static final int DIRECTORY = 4;
  private static final int FILE = 8;
  private static final int PER_TRANSACTION = 500;
  private static final long MTIME = 1_700_000_000;

  private final SqliteStore store;
  private final List<RowChange> rows = new ArrayList<>();
  private final Map<String, Long> directories = new HashMap<>(Map.of("", 0L));
  private long inode = 1;

  /** Creates {@code config.db} in that directory of the node. */
  public FilledDatabase(Path directory) throws IOException {
    Files.createDirectories(directory);
    store = new SqliteStore(directory.resolve("config.db"), SqliteStore.Durability.NORMAL);
  }

  /** {@code files} of {@code bytes} in {@code full/}. */
  static void write(Path directory, int files, int bytes) throws IOException {
    Random random = new Random(files);
    try (FilledDatabase database = new FilledDatabase(directory)) {
      for (int i = 0; i < files; i++) {
        byte[] content = new byte[bytes];
        random.nextBytes(content);
        database.add("full/file" + i, content);
      }
    }
  }

  /** Adds a file, and the directories above it. */
  public void add(String path, byte[] content) throws IOException {
    long parent = directory(path.substring(0, Math.max(0, path.lastIndexOf('/'))));
    put(parent, FILE, path.substring(path.lastIndexOf('/') + 1), content);
    if (rows.size() >= PER_TRANSACTION) {
      store.persist(rows);
      rows.clear();
    }
  }

  private long directory(String path) {
    Long known = directories.get(path);
    if (known != null) {
      return known;
    }
    long parent = directory(path.substring(0, Math.max(0, path.lastIndexOf('/'))));
    long made = put(parent, DIRECTORY, path.substring(path.lastIndexOf('/') + 1), null);
    directories.put(path, made);
    return made;
  }

  private long put(long parent, int type, String name, byte @Nullable [] data) {
    inode++;
    rows.add(new RowChange.Put(new Row(inode, parent, inode, 1, MTIME, type, name, data)));
    return inode;
  }

  /** Writes the rest and the tree's version. */
  @Override
  public void close() throws IOException {
    rows.add(new RowChange.Put(new Row(0, 0, inode, 1, MTIME, FILE, "__version__", null)));
    store.persist(rows);
    store.close();
  }
}
