package org.quorate.backup.job;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.quorate.model.Progress;
import org.quorate.model.io.DurableFile;

/** Keeps the part of a task's log that concerns one guest, for the hook phase {@code log-end}. */
final class GuestLog implements Progress {
  /** A script may print without end; the last lines have the result. */
  private static final int CHARACTERS_MAX = 1 << 20;

  private final Progress task;
  private final Deque<String> lines = new ArrayDeque<>();

  /** The total length of the lines. */
  private int characters;

  GuestLog(Progress task) {
    this.task = task;
  }

  @Override
  public void line(String text) {
    task.line(text);
    keep(text + "\n");
  }

  @Override
  public void warn(String text) {
    task.warn(text);
    keep("WARN: " + text + "\n");
  }

  private synchronized void keep(String line) {
    lines.addLast(line);
    characters += line.length();
    while (characters > CHARACTERS_MAX) {
      characters -= lines.removeFirst().length();
    }
  }

  synchronized String text() {
    return String.join("", lines);
  }

  /** Passes the log to the script in a temporary file, if it is not stored with an archive. */
  void showTo(BackupHook hook) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("vzdump-log-");
    Path file = directory.resolve("vzdump.log");
    try {
      DurableFile.write(file, text().getBytes(StandardCharsets.UTF_8));
      hook.with("LOGFILE", file.toString()).run(BackupHook.Phase.LOG_END);
    } finally {
      Files.deleteIfExists(file);
      Files.deleteIfExists(directory);
    }
  }
}
