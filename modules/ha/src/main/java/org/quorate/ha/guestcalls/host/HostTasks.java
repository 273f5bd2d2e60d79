package org.quorate.ha.guestcalls.host;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.linux.process.HostProcess;
import org.quorate.model.ServiceId;

/**
 * Finds the host's running guest operations, regardless of who started them. Its programs and tasks
 * are processes that name the guest, such as {@code qm start 100} or {@code task
 * UPID:…:qmstart:100:root@pam:}.
 */
final class HostTasks {
  /** A guest operation, with its task type after the prefix {@code qm} or {@code vz}. */
  enum Work {
    START("start"),
    STOP("stop"),
    SHUTDOWN("shutdown"),
    MIGRATE("migrate");

    private final String word;

    Work(String word) {
      this.word = word;
    }

    String word() {
      return word;
    }
  }

  /** The task type of a migration, which has a one-letter prefix. */
  private static final String MIGRATION_TASK = "qmigrate";

  private static final Map<String, String> PROGRAMS = Map.of("vm", "qm", "ct", "pct");
  private static final Map<String, String> TASKS = Map.of("vm", "qm", "ct", "vz");

  private final Path proc;

  /**
   * @param proc the procfs mount
   */
  HostTasks(Path proc) {
    this.proc = proc;
  }

  static String program(ServiceId sid) {
    return PROGRAMS.getOrDefault(sid.type(), "qm");
  }

  /** The processes that run one of these operations on the guest. */
  List<Long> of(ServiceId sid, Set<Work> works) {
    return matching(words -> works.stream().anyMatch(work -> does(words, sid, work)));
  }

  /** Whether such an operation runs on any guest. */
  boolean any(Set<Work> works) {
    return !matching(words -> works.stream().anyMatch(work -> doesToAny(words, work))).isEmpty();
  }

  private interface Match {
    boolean test(List<String> words);
  }

  private List<Long> matching(Match match) {
    List<Long> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(proc, "[1-9]*")) {
      for (Path entry : entries) {
        if (match.test(new HostProcess(entry).commandLine())) {
          found.add(Long.parseLong(String.valueOf(entry.getFileName())));
        }
      }
    } catch (IOException unreadable) {
      throw new IllegalStateException("cannot list the host's processes", unreadable);
    }
    return found;
  }

  static boolean does(List<String> words, ServiceId sid, Work work) {
    String type = type(TASKS.getOrDefault(sid.type(), "qm"), work);
    return called(words, program(sid), work.word(), sid.name())
        || words.stream()
            .anyMatch(word ->
                word.contains("UPID:") && word.contains(":" + type + ":" + sid.name() + ":"));
  }

  private static boolean doesToAny(List<String> words, Work work) {
    return PROGRAMS.values().stream().anyMatch(program -> called(words, program, work.word(), ""))
        || words.stream()
            .filter(word -> word.contains("UPID:"))
            .anyMatch(word ->
                TASKS.values().stream()
                    .anyMatch(kind -> word.contains(":" + type(kind, work) + ":")));
  }

  private static String type(String kind, Work work) {
    return kind.equals("qm") && work == Work.MIGRATE ? MIGRATION_TASK : kind + work.word();
  }

  /** An interpreter may precede the program; an empty guest matches any. */
  private static boolean called(List<String> words, String program, String work, String guest) {
    for (int i = 0; i + 2 < words.size(); i++) {
      String name = words.get(i).substring(words.get(i).lastIndexOf('/') + 1);
      if (name.equals(program)
          && words.get(i + 1).equals(work)
          && (guest.isEmpty() || words.get(i + 2).equals(guest))) {
        return true;
      }
    }
    return false;
  }
}
