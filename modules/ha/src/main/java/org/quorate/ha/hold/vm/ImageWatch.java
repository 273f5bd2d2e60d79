package org.quorate.ha.hold.vm;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.quorate.model.VmId;
import org.quorate.model.hold.DiskEvidence;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.process.LimitedCall;
import org.quorate.model.writes.HeldImage;
import org.quorate.model.writes.HeldWrites;
import org.quorate.model.writes.HeldWrites.Images;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches one held VM's image files for other writers. Meanwhile its image locks are dropped: they
 * would keep other nodes from starting or migrating the recovered VM, and an NFSv4 client that
 * loses a lock fails the file's I/O. Thread-safe.
 */
final class ImageWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ImageWatch.class);

  /** An idle VM has drained even if its file server is silent; there is no evidence then. */
  private static final Duration SERVER_LIMIT = Duration.ofSeconds(1);

  private static final Images UNKNOWN = new Images(List.of(), false);

  private final VmId vmid;

  /** The images after the first drain of a suspension; a later state may be another host's. */
  private final Path drained;

  /** The images whose locks may be dropped. */
  private final Path unlocked;

  /** Held while locks change, which waits for the storage. The object's own monitor never does. */
  private final Object locking = new Object();

  /** Counts the calls of {@link #end}, so that a drain which outlasts one records nothing. */
  private long generation;

  ImageWatch(VmId vmid, Path state) {
    this.vmid = vmid;
    this.drained = state.resolve("drained-images");
    this.unlocked = state.resolve("unlocked-images");
  }

  /** Whether the VM has drained, and was not released since. */
  boolean hasBegun() {
    return Files.exists(drained);
  }

  synchronized long generation() {
    return generation;
  }

  /**
   * Call when the writes have drained.
   *
   * @param since the {@link #generation} from before the drain
   */
  void begin(HeldWrites writes, long since) throws IOException, InterruptedException {
    AtomicReference<Images> found = new AtomicReference<>(read(drained));
    if (!hasBegun()) {
      attempt(
          "read the state of its images",
          () -> {
            relock(); // of a release that was not finished
            found.set(writes.images());
          });
    }
    Images images = requireNonNull(found.get());
    synchronized (this) {
      if (generation != since) {
        throw new IOException("VM " + vmid + " was released meanwhile");
      }
      write(drained, images);
      if (images.files().isEmpty()) {
        return;
      }
      write(unlocked, images);
    }
    attempt("release its image locks", this::unlock);
  }

  private void attempt(String action, LimitedCall.Work work) throws InterruptedException {
    try {
      LimitedCall.run("images-" + vmid, SERVER_LIMIT, work);
    } catch (IOException failed) {
      LOG.warn("VM {}: cannot {}: {}", vmid, action, failed.getMessage());
    } catch (TimeoutException silent) {
      LOG.warn("VM {}: cannot {}: the storage does not respond", vmid, action);
    }
  }

  /** Also restores the locks, unless another host has used an image. */
  DiskEvidence compare() throws IOException {
    Images images = read(drained);
    boolean complete = images.complete();
    for (HeldImage image : images.files()) {
      DiskEvidence evidence = image.compare();
      if (evidence == DiskEvidence.CHANGED) {
        return evidence;
      }
      complete &= evidence == DiskEvidence.UNCHANGED;
    }
    relock();
    return complete ? DiskEvidence.UNCHANGED : DiskEvidence.NONE;
  }

  /** Forgets the state of the images; call before the VM may write again. */
  synchronized void end() throws IOException {
    generation++;
    Files.deleteIfExists(drained);
  }

  private void unlock() throws IOException {
    synchronized (locking) {
      for (HeldImage image : read(unlocked).files()) {
        image.unlock();
      }
    }
  }

  /** Restores the locks that were dropped. */
  void relock() throws IOException {
    synchronized (locking) {
      for (HeldImage image : read(unlocked).files()) {
        image.relock();
      }
      Files.deleteIfExists(unlocked);
    }
  }

  private static void write(Path file, Images images) throws IOException {
    List<String> lines = new ArrayList<>(List.of(Boolean.toString(images.complete())));
    images.files().forEach(image -> lines.add(image.line()));
    DurableFile.writeUnsynced(file, lines);
  }

  private static Images read(Path file) throws IOException {
    try {
      List<String> lines = ReadLimit.DEFAULT.readLines(file);
      return new Images(
          lines.stream().skip(1).map(HeldImage::parse).toList(),
          Boolean.parseBoolean(lines.get(0)));
    } catch (NoSuchFileException none) {
      return UNKNOWN;
    } catch (NumberFormatException | IndexOutOfBoundsException damaged) {
      throw new IOException("the record '" + file + "' is damaged", damaged);
    }
  }
}
