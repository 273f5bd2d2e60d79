package org.quorate.guest.replication.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.quorate.guest.replication.SyncPoint;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.VolumeId;

/**
 * Raw disks of stopped guests, which cannot mark by themselves what changes: how their files were
 * when they were last copied. Whoever writes to one changes its time.
 */
public final class StoppedDiskTracker {
  private static final String ENDING = ".still";

  /** A guest has some disks and some replicas; only the last moments count. */
  private static final int MAX_LINES = 200;

  private final Path directory;

  /**
   * @param directory is made with the first file
   */
  public StoppedDiskTracker(Path directory) {
    this.directory = directory;
  }

  /** Whether writing changes the disk's time, which it does not do to a device's. */
  public static boolean supports(Path disk) {
    return Files.isRegularFile(disk);
  }

  private Path file(VmId guest) {
    return directory.resolve(guest + ENDING);
  }

  private static String line(SyncPoint point, VolumeId volume, Path disk) throws IOException {
    BasicFileAttributes now = Files.readAttributes(disk, BasicFileAttributes.class);
    long nanos = now.lastModifiedTime().to(TimeUnit.NANOSECONDS);
    return point.id() + " " + volume + " " + now.size() + " " + nanos;
  }

  /** Remembers a disk as it is at that moment. Nobody may have it open to write to it. */
  public void note(VmId guest, SyncPoint point, VolumeId volume, Path disk) throws IOException {
    List<String> lines = new ArrayList<>(lines(guest));
    lines.add(line(point, volume, disk));
    if (lines.size() > MAX_LINES) {
      lines.removeFirst();
    }
    DurableFile.write(directory, guest + ENDING, String.join("\n", lines) + "\n");
  }

  /** Whether the disk is as it was then. */
  public boolean isSame(VmId guest, SyncPoint point, VolumeId volume, Path disk)
      throws IOException {
    return lines(guest).contains(line(point, volume, disk));
  }

  /** Whether the disk was noted at that point and has been written to since. */
  public boolean isModified(VmId guest, SyncPoint point, VolumeId volume, Path disk)
      throws IOException {
    String prefix = point.id() + " " + volume + " ";
    return lines(guest).stream().anyMatch(line -> line.startsWith(prefix))
        && !isSame(guest, point, volume, disk);
  }

  /** Forgets all of a guest's disks. */
  public void forget(VmId guest) throws IOException {
    Files.deleteIfExists(file(guest));
  }

  private List<String> lines(VmId guest) throws IOException {
    try {
      return ReadLimit.DEFAULT.readLines(file(guest));
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }
}
