package org.quorate.simulator.recordings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.clusterfs.Group;
import org.quorate.clusterfs.Input;
import org.quorate.clusterfs.Row;
import org.quorate.clusterfs.sqlite.SqliteStore;
import org.quorate.clusterfs.sqlite.SqliteStore.Durability;
import org.quorate.clusterfs.tree.EntryTree;
import org.quorate.clusterfs.tree.TreeLoader;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.FileTree;
import org.quorate.simulator.recordings.Tally.Kind;
import tools.jackson.core.JacksonException;

/**
 * Compares the state machine with a directory of recordings: messages byte for byte, databases
 * column by column, and processes by what they sent in sync rounds. An unreadable file counts as a
 * difference, and the others are still compared.
 */
public final class Comparison {
  private final Recordings recordings;
  private final Tally tally = new Tally();
  private final List<RecordedDatabase> databases = new ArrayList<>();
  private final Set<String> wrongDatabases = new TreeSet<>();

  private Comparison(Path directory) {
    this.recordings = new Recordings(directory);
  }

  /** A reader of one file. */
  private interface Reader<T> {
    T read(Path file) throws IOException;
  }

  /**
   * Compares everything in the directory.
   *
   * @throws InvalidInput when there is no such directory, or no recording in it
   * @throws IOException when the directory cannot be read
   */
  public static Tally of(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      throw new InvalidInput("directory " + directory + " does not exist");
    }
    Comparison comparison = new Comparison(directory);
    if (comparison.isEmpty()) {
      throw new InvalidInput(
          "there are no recordings in "
              + directory
              + ": neither NNNN-*.json nor db/*.json nor full-trace-*.jsonl.gz");
    }
    comparison.vectors();
    comparison.openDatabases();
    comparison.traces();
    comparison.countDatabases();
    return comparison.tally;
  }

  private boolean isEmpty() throws IOException {
    return recordings.vectorFiles().isEmpty()
        && recordings.databaseFiles().isEmpty()
        && recordings.undescribedDatabases().isEmpty()
        && recordings.traceFiles().isEmpty();
  }

  private <T> Optional<T> read(Path file, Reader<T> reader) {
    String why;
    try {
      return Optional.of(reader.read(file));
    } catch (InvalidInput | JacksonException damaged) {
      why = ErrorText.describe(damaged);
    } catch (NoSuchFileException gone) {
      why = "it does not exist";
    } catch (IOException damaged) {
      why = ErrorText.describe(damaged);
    }
    tally.wrong(file.getFileName() + " cannot be read: " + why.lines().findFirst().orElse(""));
    return Optional.empty();
  }

  private void vectors() throws IOException {
    List<String> missing = recordings.missingVectors();
    if (!missing.isEmpty()) {
      tally.wrong(
          "INDEX.json lists %d files that are missing, the first is %s"
              .formatted(missing.size(), missing.getFirst()));
    }
    int changes = 0;
    for (Path file : recordings.vectorFiles()) {
      Optional<RecordedVector> vector = read(file, Recordings::vector);
      Optional<byte[]> message = vector.flatMap(RecordedVector::message);
      if (vector.isPresent() && message.isPresent()) {
        message(vector.get().file(), vector.get().group(), message.get());
      }
      changes += vector.isPresent() && message.isEmpty() ? 1 : 0;
    }
    if (changes > 0) {
      tally.note(changes + " of the files are membership changes, which have no bytes to compare");
    }
  }

  private void message(String name, Group group, byte[] bytes) {
    RoundTrip.difference(group, bytes)
        .ifPresentOrElse(
            why -> tally.differ(Kind.MESSAGE, name + ": " + why), () -> tally.agree(Kind.MESSAGE));
  }

  private void openDatabases() throws IOException {
    for (Path file : recordings.databaseFiles()) {
      read(file, Recordings::database).ifPresent(this::open);
    }
    for (Path file : recordings.undescribedDatabases()) {
      Optional<List<Row>> rows = read(file, Comparison::rows);
      rows.flatMap(r -> read(file, f -> TreeLoader.load(r)))
          .ifPresent(tree ->
              tally.note(
                  file.getFileName()
                      + " is readable, but cannot be compared: there is no .json file with its expected content"));
    }
  }

  private void open(RecordedDatabase database) {
    databases.add(database);
    try {
      EntryTree tree = TreeLoader.load(database.rows());
      if (!tree.index().equals(database.index())) {
        wrong(database, "its rows produce a different STATE index");
      }
      if (!tree.checksum().equals(database.checksum())) {
        wrong(database, "its rows produce a different VERIFY checksum");
      }
    } catch (InvalidInput refused) {
      wrong(database, ErrorText.describe(refused));
    }
    if (database.sqlite().isEmpty()) {
      tally.note(database.name() + ": its .sqlite file is missing");
    }
    database
        .sqlite()
        .flatMap(file -> read(file, Comparison::rows))
        .filter(rows -> !database.holds(rows))
        .ifPresent(rows -> wrong(database, "the .sqlite file has different rows"));
  }

  private void wrong(RecordedDatabase database, String why) {
    wrongDatabases.add(database.name());
    tally.wrong("database " + database.name() + ": " + why);
  }

  /** Opening a database may write to it, and the recording must stay unchanged. */
  private static List<Row> rows(Path sqlite) throws IOException {
    Path directory = Files.createTempDirectory("quorate-recordings");
    try {
      Path copy = Files.write(directory.resolve("config.db"), Files.readAllBytes(sqlite));
      Path log = sqlite.resolveSibling(sqlite.getFileName() + "-wal");
      if (Files.exists(log)) {
        Files.write(directory.resolve("config.db-wal"), Files.readAllBytes(log));
      }
      try (SqliteStore store = new SqliteStore(copy, Durability.NORMAL)) {
        return store.load();
      }
    } finally {
      FileTree.remove(directory);
    }
  }

  private void traces() throws IOException {
    InitialDatabases beginnings = new InitialDatabases(databases);
    List<RecordedTrace> traces = new ArrayList<>();
    for (Path file : recordings.traceFiles()) {
      read(file, Recordings::trace).ifPresent(traces::add);
    }
    for (RecordedTrace trace : traces) {
      messages(trace);
      TraceReplay.learn(trace, beginnings);
    }
    Set<String> passed = new TreeSet<>();
    Set<String> reached = new TreeSet<>();
    for (RecordedTrace trace : traces) {
      TraceReplay replay = new TraceReplay(trace, databases, beginnings);
      try {
        tally.add(trace.name(), replay.play());
      } catch (InvalidInput damaged) {
        tally.wrong(trace.name() + " cannot be replayed: " + ErrorText.describe(damaged));
      }
      for (Replay process : replay.replayed()) {
        passed.addAll(process.passed());
        reached.addAll(process.reached());
      }
    }
    for (RecordedDatabase database : databases) {
      if (!passed.contains(database.name())) {
        tally.note("database " + database.name() + ": no replayed process reached its version");
      } else if (!reached.contains(database.name())) {
        wrong(database, "processes reached its version, but with different rows");
      }
    }
  }

  private void messages(RecordedTrace trace) {
    for (RecordedEvent event : trace.events()) {
      if (event.input() instanceof Input.Delivered delivered) {
        String name = trace.name() + ": " + event.sequence();
        message(name, delivered.group(), delivered.message());
      }
    }
  }

  private void countDatabases() {
    for (RecordedDatabase database : databases) {
      if (wrongDatabases.contains(database.name())) {
        tally.differ(Kind.DATABASE);
      } else {
        tally.agree(Kind.DATABASE);
      }
    }
  }
}
