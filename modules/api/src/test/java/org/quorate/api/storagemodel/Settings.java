package org.quorate.api.storagemodel;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.quorate.testing.Seeds;

/**
 * The size of a run; each value can be replaced by a system property {@code quorate.model.NAME}.
 *
 * @param mounts whether storages can be full or fail, which needs root
 * @param seeds one for each sequence: a list, or {@code sequences} of them from the run's seed on
 * @param parallel sequences at once; they mostly wait for QEMU
 * @param containers whether most guests are containers, which needs root and directories
 * @param datastores whether the cluster has datastores, which most commands then concern
 * @param encrypted whether they have a key; see {@link #forSeed}
 * @param administrators whether two of them act at once, on guests that have users and backups
 * @param shrinkRuns how many runs may be spent on shrinking one failure
 */
record Settings(
    StorageKind kind,
    boolean mounts,
    List<Long> seeds,
    int steps,
    int parallel,
    int shrinkRuns,
    boolean containers,
    boolean datastores,
    boolean encrypted,
    boolean administrators) {
  static final String PREFIX = "quorate.model.";

  static Settings of(boolean mounts, int sequences, int steps) {
    return new Settings(
        StorageKind.valueOf(System.getProperty(PREFIX + "storage", "dir").toUpperCase(Locale.ROOT)),
        mounts,
        seeds(Integer.getInteger(PREFIX + "sequences", sequences)),
        Integer.getInteger(PREFIX + "steps", steps),
        Integer.getInteger(PREFIX + "parallel", 2 * Runtime.getRuntime().availableProcessors()),
        Integer.getInteger(PREFIX + "shrink", 60),
        false,
        false,
        false,
        false);
  }

  Settings withContainers() {
    return new Settings(
        StorageKind.DIR,
        mounts,
        seeds,
        steps,
        parallel,
        shrinkRuns,
        true,
        datastores,
        encrypted,
        administrators);
  }

  Settings withDatastores() {
    return new Settings(
        kind,
        mounts,
        seeds,
        steps,
        parallel,
        shrinkRuns,
        containers,
        true,
        encrypted,
        administrators);
  }

  Settings withAdministrators() {
    return new Settings(
        kind, mounts, seeds, steps, parallel, shrinkRuns, containers, datastores, encrypted, true);
  }

  Settings on(StorageKind other) {
    return new Settings(
        other,
        mounts,
        seeds,
        steps,
        parallel,
        shrinkRuns,
        containers,
        datastores,
        encrypted,
        administrators);
  }

  /** Odd seeds encrypt their datastores. With two administrators, every third seed has some. */
  Settings forSeed(long seed) {
    boolean stores = datastores || (administrators && seed % 3 == 0);
    return new Settings(
        kind,
        mounts,
        seeds,
        steps,
        parallel,
        shrinkRuns,
        containers,
        stores,
        seed % 2 != 0,
        administrators);
  }

  private static List<Long> seeds(int count) {
    String list = System.getProperty(PREFIX + "seeds");
    return list == null
        ? LongStream.range(Seeds.ofRun(), Seeds.ofRun() + count).boxed().toList()
        : Stream.of(list.split(",")).map(Long::valueOf).toList();
  }

  /** The commands to replay, as {@link #replay} prints them; empty for whole sequences. */
  static Optional<List<Command>> selection(Generator generator) {
    return Optional.ofNullable(System.getProperty(PREFIX + "commands"))
        .map(text -> Stream.of(text.split(",")).map(word -> command(generator, word)).toList());
  }

  private static Command command(Generator generator, String word) {
    Command command = generator.command(Integer.parseInt(word.replace("f", "")));
    return word.endsWith("f") ? command : command.withoutFault();
  }

  /** The options that run these commands again; "f" marks those with their fault. */
  String replay(long failedSeed, List<Command> commands) {
    String indexes =
        commands.stream()
            .map(command -> command.index() + (command.fault() == Fault.NONE ? "" : "f"))
            .collect(Collectors.joining(","));
    String storage = kind.name().toLowerCase(Locale.ROOT);
    return Stream.of("storage=" + storage, "seeds=" + failedSeed, "commands=" + indexes)
        .map(option -> "-D" + PREFIX + option)
        .collect(Collectors.joining(" "));
  }
}
