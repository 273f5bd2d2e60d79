package org.quorate.datastore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.datastore.Samples.assertRestores;
import static org.quorate.datastore.Samples.backUp;
import static org.quorate.datastore.Samples.chunkFiles;
import static org.quorate.datastore.Samples.collect;
import static org.quorate.datastore.Samples.id;
import static org.quorate.datastore.Samples.newStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.quorate.datastore.InterceptedFiles.Call;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.FileTree;
import org.quorate.testing.Seeds;

/**
 * Backups, syncs, removals, pins, verifications and garbage collections take turns between single
 * file operations, stall and die. After each turn, every listed backup must restore.
 */
class InterleavingTest {
  private static final int SEEDS = Seeds.repetitions(25, 600);
  private static final int JOBS = 16;
  private static final int AT_ONCE = 4;
  private static final int CONTENTS = 10;

  /** In memory, because flushes would take most of the time. */
  @TempDir(factory = InMemory.class)
  Path root;

  private final Map<String, Integer> outcomes = new TreeMap<>();

  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      return Files.createTempDirectory(Path.of("/dev/shm"), "datastore");
    }
  }

  /** Deliberate faults of the garbage collection. */
  private enum Defect {
    NONE,
    IGNORES_WRITERS,
    REUSES_FIRST_MARK
  }

  private interface Job {
    void run(Datastore store) throws IOException;
  }

  @Test
  void everyListedBackupRestores() throws Exception {
    runSeeds(SEEDS, Defect.NONE);
    assertThat(outcomes)
        .containsKeys(
            "backup done",
            "backup killed",
            "gc done",
            "gc killed",
            "sync done",
            "remove done",
            "pin done",
            "verify done");
  }

  @Test
  void aCollectionThatIgnoresWritersIsCaught() {
    assertThatThrownBy(() -> runSeeds(500, Defect.IGNORES_WRITERS))
        .hasStackTraceContaining("is missing");
  }

  @Test
  void aCollectionWithoutASecondMarkIsCaught() {
    assertThatThrownBy(() -> runSeeds(500, Defect.REUSES_FIRST_MARK))
        .hasStackTraceContaining("is missing");
  }

  private void runSeeds(int count, Defect defect) throws IOException {
    Datastore source = newStore(root.resolve("source"));
    backUp(source, 1000, 0, 1);
    Random seeds = new Random(Seeds.ofRun());
    for (int number = 0; number < count; number++) {
      Datastore store = newStore(root.resolve("store"));
      try {
        new Run(source, store, new Random(seeds.nextLong()), defect).play();
      } catch (IOException | AssertionError violation) {
        throw new AssertionError("run " + number + "; " + Seeds.replay(getClass()), violation);
      }
      FileTree.remove(store.root());
    }
  }

  private final class Run {
    private final Datastore source;
    private final Datastore store;
    private final Random random;
    private final Defect defect;
    private final List<Actor> actors = new ArrayList<>();
    private final Set<BackupId> pinned = new HashSet<>();

    /** Whether a writer was aborted, which excuses its failure. */
    private boolean aborted;

    Run(Datastore source, Datastore store, Random random, Defect defect) {
      this.source = source;
      this.store = store;
      this.random = random;
      this.defect = defect;
    }

    void play() throws IOException {
      store.remove(backUp(store, 0, 0, 1, 2, 3, 4, 5));
      try {
        for (int started = 0; started < JOBS || !actors.isEmpty(); ) {
          if (started < JOBS && random.nextInt(AT_ONCE) >= actors.size()) {
            actors.add(next(++started));
          }
          turn(actors.get(random.nextInt(actors.size())));
        }
      } finally {
        actors.forEach(Actor::kill);
      }
      collect(store);
      assertAllRestore();
      assertThat(store.writers()).isEmpty();
      assertThat(chunkFiles(store)).hasSize((int) Verification.all(store, _ -> {}).chunks());
    }

    private void turn(Actor actor) throws IOException {
      if (random.nextInt(40) == 0) {
        actor.kill();
      } else {
        actor.advance(1 + random.nextInt(2 << random.nextInt(9)));
      }
      if (actor.ended) {
        actors.remove(actor);
        outcomes.merge(
            actor.name + (actor.killed ? " killed" : actor.failure == null ? " done" : " refused"),
            1,
            Integer::sum);
        if (!actor.killed && actor.failure != null && !isExpected(actor.name, actor.failure)) {
          throw new AssertionError(actor.name, actor.failure);
        }
      }
      if (actor.changed) {
        assertAllRestore();
      }
    }

    private boolean isExpected(String job, Throwable failure) {
      String code = ErrorText.message(failure).code();
      return switch (job) {
        case "backup" -> aborted && code.equals("datastore.writer-aborted");
        case "remove" -> code.equals("datastore.pinned");
        case "pin" -> code.equals("backup.volume-missing");
        case "abort" -> code.equals("datastore.writer-missing");
        default -> false;
      };
    }

    private void assertAllRestore() throws IOException {
      List<BackupId> listed = store.list();
      assertThat(listed).containsAll(pinned);
      for (BackupId id : listed) {
        assertRestores(store, id);
      }
    }

    private Actor next(int number) throws IOException {
      int[] contents = random.ints(2, 0, CONTENTS).toArray();
      List<BackupId> listed = store.list();
      BackupId some = listed.isEmpty() ? id(0) : listed.get(random.nextInt(listed.size()));
      return switch (random.nextInt(16)) {
        case 0, 1, 2, 3 -> actor("backup", view -> backUp(view, number * 20, contents));
        case 4, 5, 6, 7 -> actor("gc", Samples::collect);
        case 8, 9, 10, 11 -> actor("remove", view -> view.remove(some));
        case 12 -> actor("sync", view -> Sync.run(source, view, _ -> true, true, _ -> {}));
        case 13 ->
            actor(
                "pin",
                view -> {
                  view.pin(some, "restore");
                  pinned.add(some);
                });
        case 14 ->
            actor(
                "verify", view -> assertThat(Verification.all(view, _ -> {}).damaged()).isEmpty());
        default ->
            actor(
                "abort",
                view -> {
                  List<RunningWriter> writers = view.writers();
                  if (writers.size() == 1) {
                    aborted = true;
                    view.abortWriter(writers.getFirst().name());
                  }
                });
      };
    }

    private Actor actor(String name, Job job) throws IOException {
      Actor actor = new Actor(name, name.equals("gc") ? defect : Defect.NONE);
      Datastore view = InterceptedFiles.view(store, actor);
      Thread.ofVirtual().start(() -> actor.run(job, view));
      return actor;
    }
  }

  /** Runs only during its turns. The semaphores hand over its fields. */
  private static final class Actor implements InterceptedFiles.Hook {
    private final String name;
    private final Defect defect;
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore paused = new Semaphore(0);
    private final Map<Path, List<Path>> firstListings = new HashMap<>();
    private int callsLeft;
    private boolean changed;
    private boolean killed;
    private boolean ended;
    private @Nullable Throwable failure;

    Actor(String name, Defect defect) {
      this.name = name;
      this.defect = defect;
    }

    void run(Job job, Datastore view) {
      resumed.acquireUninterruptibly();
      try {
        job.run(view);
      } catch (IOException | RuntimeException | AssertionError failed) {
        failure = failed;
      } finally {
        ended = true;
        paused.release();
      }
    }

    void advance(int calls) {
      callsLeft = calls;
      changed = false;
      resumed.release();
      paused.acquireUninterruptibly();
    }

    void kill() {
      killed = true;
      advance(Integer.MAX_VALUE);
    }

    @Override
    public void before(Call call, Path path) throws IOException {
      if (callsLeft-- == 0) {
        paused.release();
        resumed.acquireUninterruptibly();
      }
      if (killed) {
        throw new IOException("killed");
      }
      changed |= call == Call.RENAME || call == Call.DELETE;
    }

    @Override
    public List<Path> listed(Path directory, List<Path> entries) {
      return switch (defect) {
        case NONE -> entries;
        case IGNORES_WRITERS -> directory.endsWith(".running") ? List.of() : entries;
        case REUSES_FIRST_MARK ->
            directory.endsWith("vm/100")
                ? firstListings.computeIfAbsent(directory, _ -> entries).stream()
                    .filter(entries::contains)
                    .toList()
                : entries;
      };
    }
  }
}
