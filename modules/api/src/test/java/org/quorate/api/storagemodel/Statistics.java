package org.quorate.api.storagemodel;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Counts what a run exercised. */
final class Statistics {
  /** To see what a violation leads to when the sequence goes on. */
  private static final List<String> IGNORED =
      List.of(System.getProperty(Settings.PREFIX + "ignore", "").split(","));

  private final Map<String, Integer> counts = new TreeMap<>();

  synchronized void count(Object subject, String outcome) {
    counts.merge(subject + " " + outcome, 1, Integer::sum);
  }

  synchronized int of(Object subject, String outcome) {
    return counts.getOrDefault(subject + " " + outcome, 0);
  }

  /** The operations, faults and invariants that the run never exercised. */
  List<String> gaps(Collection<String> variants) {
    return gaps(
        Stream.of(Operation.values())
            .filter(one ->
                one.group != Operation.Group.SCRIPTED
                    && one.group != Operation.Group.DATASTORE
                    && one.group != Operation.Group.ADMINISTRATORS),
        variants,
        Stream.of(Fault.values())
            .filter(one -> one != Fault.NONE && one != Fault.CONCURRENT_COLLECTION)
            .filter(one -> !Fault.OF_ADMINISTRATORS.contains(one)),
        Stream.of(Invariant.values())
            .filter(one -> one != Invariant.HA_RULES && !Invariant.OF_DATASTORES.contains(one))
            .filter(one -> !Invariant.OF_TENANTS.contains(one)));
  }

  private List<String> gaps(
      Stream<Operation> operations,
      Collection<String> variants,
      Stream<Fault> faults,
      Stream<Invariant> invariants) {
    List<String> gaps = new ArrayList<>();
    Stream.concat(operations, variants.stream())
        .filter(operation -> of(operation, "done") == 0)
        .forEach(operation -> gaps.add(operation + " never succeeded"));
    faults
        .filter(fault -> of(fault, "struck") == 0)
        .forEach(fault -> gaps.add(fault + " never struck"));
    invariants
        .filter(invariant -> of(invariant, "checked") == 0)
        .forEach(invariant -> gaps.add(invariant + " was never checked"));
    return gaps;
  }

  /** What a run with datastores never exercised. */
  List<String> datastoreGaps(Collection<String> variants) {
    return gaps(
        Stream.of(Operation.values()).filter(one -> one.group == Operation.Group.DATASTORE),
        variants,
        Stream.of(
            Fault.FULL_STORAGE,
            Fault.WRITE_ERRORS,
            Fault.KILLED_DAEMON,
            Fault.CONCURRENT_WRITE,
            Fault.CONCURRENT_COLLECTION),
        Invariant.OF_DATASTORES.stream());
  }

  /** What a run with two administrators never exercised. */
  List<String> administratorGaps(Collection<String> variants) {
    return gaps(
        Stream.of(
            Operation.GRANT,
            Operation.BACKUP_AND_PRUNE,
            Operation.PRUNE_SAVED,
            Operation.RESTORE_SAVED),
        variants,
        Fault.OF_ADMINISTRATORS.stream(),
        Invariant.OF_TENANTS.stream());
  }

  /** Counts a check, and throws if it fails. */
  void require(Invariant invariant, boolean holds, String format, Object... arguments) {
    count(invariant, "checked");
    if (!holds && !IGNORED.contains(invariant.name())) {
      throw new Invariant.Violation(invariant, format.formatted(arguments));
    }
  }

  /** One line for each subject: {@code MIGRATE done=12 refused=3}. */
  @Override
  public synchronized String toString() {
    Map<String, String> lines = new TreeMap<>();
    counts.forEach((key, count) -> {
      String[] words = key.split(" ", 2);
      lines.merge(words[0], " " + words[1] + "=" + count, String::concat);
    });
    StringBuilder text = new StringBuilder();
    lines.forEach((subject, line) -> text.append("%-20s%s%n".formatted(subject, line)));
    return text.toString();
  }
}
