package org.quorate.migration.replication.job;

import java.io.Closeable;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.tree.identity.GuestUid;
import org.quorate.tree.identity.VmidOwners;

/** The log of a job's last run: timestamped lines, with a size limit. */
public final class JobLog implements Progress, Closeable {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss", Locale.ROOT);

  private static final int MAX_BYTES = 1 << 20;

  private final PrintWriter log;
  private final InstantSource clock;
  private final Progress observer;

  /** The length of all lines so far. */
  private long bytes;

  /**
   * Replaces the file.
   *
   * @param guest the one that the run is about
   * @param observer gets a copy of each line
   */
  public JobLog(Path file, GuestUid guest, InstantSource clock, Progress observer)
      throws IOException {
    Files.createDirectories(file.resolveSibling(""));
    Files.deleteIfExists(file);
    DurableFile.writeUnsynced(owner(file), guest.toString());
    this.log = new PrintWriter(Files.newBufferedWriter(file, StandardCharsets.UTF_8));
    this.clock = clock;
    this.observer = observer;
  }

  /** Empty if the job has not run on this node for the guest that has the VMID now. */
  public static List<String> read(Path file, VmidOwners owners) throws IOException {
    try {
      return isOfPresentGuest(file, owners) ? ReadLimit.DEFAULT.readLines(file) : List.of();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  private static boolean isOfPresentGuest(Path file, VmidOwners owners) throws IOException {
    try {
      return GuestUid.parse(ReadLimit.DEFAULT.readString(owner(file)))
          .filter(owners::continues)
          .isPresent();
    } catch (NoSuchFileException unnamed) { // a log of 0.4.0
      long seconds = Files.getLastModifiedTime(file).toInstant().getEpochSecond();
      return owners.presentSince(seconds).isPresent();
    }
  }

  /** The log may be missing. */
  public static void remove(Path file) throws IOException {
    Files.deleteIfExists(file);
    Files.deleteIfExists(owner(file));
  }

  private static Path owner(Path file) {
    return file.resolveSibling(file.getFileName() + ".owner");
  }

  /** A failure as a job's state has it. */
  public static Message oneLine(Exception failure) {
    Message cause = ErrorText.message(failure);
    String line = cause.text().strip().replaceAll("\\s*\\R\\s*", "; ");
    return line.equals(cause.text()) ? cause : Message.verbatim(line);
  }

  @Override
  public synchronized void line(String text) {
    observer.line(text);
    bytes += text.length();
    if (bytes < MAX_BYTES) {
      LocalDateTime now = LocalDateTime.ofInstant(clock.instant(), ZoneId.systemDefault());
      log.println(TIME.format(now) + " " + text);
      log.flush();
    }
  }

  @Override
  public void warn(String text) {
    line("WARN: " + text);
  }

  @Override
  public void close() {
    log.close();
  }
}
