package org.quorate.guest;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;

/** Copies a volume that nobody writes to into a new one, by qemu-img; what is empty stays thin. */
final class DiskCopy {
  private static final Pattern PERCENT = Pattern.compile("\\(([0-9]{1,3})\\.[0-9]+/100%\\)");
  private static final int STEP = 10;
  private static final int MAX_COMPLAINT = 2000;

  private final Workplace at;
  private final long bytesPerSecond;

  DiskCopy(Workplace at) {
    this(at, 0);
  }

  /**
   * @param bytesPerSecond at most, of copies on this node; 0 for no limit
   */
  DiskCopy(Workplace at, long bytesPerSecond) {
    this.at = at;
    this.bytesPerSecond = bytesPerSecond;
  }

  /**
   * @param key what the disk is called in what is told
   * @param snapshot the state that is copied; empty for the present one
   * @param format empty for the one it has, or the only one that the storage has
   * @param allocated takes the new volume, also when this fails half-way
   */
  Volume copy(
      String key,
      VolumeId from,
      Optional<String> snapshot,
      VmId owner,
      StorageId target,
      Optional<DiskFormat> format,
      NewDisks.Taker allocated,
      Progress progress)
      throws IOException, InterruptedException {
    Volume source =
        at.storages()
            .find(from)
            .orElseThrow(
                () -> new Refused(key + ": volume '" + from + "' does not exist on this node"));
    DiskFormat wanted =
        format.isPresent() ? format.get() : at.storages().format(target, source.format());
    Volume made = new GuestDisks(at).allocate(target, owner, wanted, source.size(), progress);
    allocated.add(made.id());
    progress.line(key + ": copying '" + from + "' to '" + made.id() + "', " + source.size());
    at.storages().activate(from);
    List<String> image = new ArrayList<>(List.of("-f", source.format().word()));
    snapshot.ifPresent(name -> image.addAll(List.of("-l", "snapshot.name=" + name)));
    image.add(at.storages().address(from));
    fill(key, image, made, progress);
    return made;
  }

  /**
   * Writes an image into a volume that was just allocated.
   *
   * @param key what it is called in what is told
   * @param image what and where it is, in qemu-img's words
   */
  void fill(String key, List<String> image, Volume made, Progress progress)
      throws IOException, InterruptedException {
    at.storages().activate(made.id());
    // Written data is on the disk when it ends; without that option it need not be.
    List<String> argv = new ArrayList<>(List.of("qemu-img", "convert", "-p", "-n"));
    argv.addAll(List.of("-t", "writeback", "-O", made.format().word()));
    argv.addAll(limited(bytesPerSecond));
    if (at.storages().definition(made.id().storage()).isDirectory()) {
      argv.add("--target-is-zero");
    }
    argv.addAll(image);
    argv.add(at.storages().address(made.id()));
    run(key, argv, progress);
  }

  private static List<String> limited(long bytesPerSecond) {
    return bytesPerSecond > 0 ? List.of("-r", Long.toString(bytesPerSecond)) : List.of();
  }

  /**
   * Writes an image into a disk that another node made for it.
   *
   * @param atMost bytes a second; 0 for no limit
   */
  void send(
      String key,
      List<String> image,
      Mirrors.Peer peer,
      TlsDirectory identity,
      long atMost,
      Progress progress)
      throws IOException, InterruptedException {
    List<String> argv = new ArrayList<>(List.of("qemu-img", "convert", "-p", "-n"));
    argv.addAll(List.of("-t", "writeback"));
    argv.addAll(limited(atMost));
    argv.addAll(List.of("--object", identity.object(Mirrors.TLS, "client")));
    argv.addAll(image);
    argv.add("--target-image-opts");
    argv.add(
        "driver=nbd,server.type=inet,server.host="
            + peer.address()
            + ",server.port="
            + peer.port()
            + ",export="
            + ReceivedDisks.name(key)
            + ",tls-creds="
            + Mirrors.TLS
            + ",tls-hostname="
            + peer.name());
    run(key, argv, progress);
  }

  /** Tells of every tenth of a copy. */
  static IntConsumer percent(String key, Progress progress) {
    return new IntConsumer() {
      private int told;

      @Override
      public void accept(int now) {
        if (now >= told + STEP) {
          told = now;
          progress.line(key + ": " + now + " %");
        }
      }
    };
  }

  /** Runs qemu-img, whose {@code -p} tells how far it is. */
  private static void run(String key, List<String> argv, Progress progress)
      throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(argv).redirectErrorStream(true);
    builder.environment().put("LC_ALL", "C");
    Process process = builder.start();
    try {
      process.getOutputStream().close();
      Said said = new Said();
      Thread reader = Thread.ofVirtual().start(() -> said.read(process.getInputStream()));
      IntConsumer percent = percent(key, progress);
      while (!process.waitFor(1, TimeUnit.SECONDS)) {
        percent.accept(said.percent);
      }
      reader.join();
      if (process.exitValue() != 0) {
        throw new IOException(key + " could not be copied: " + said.complaint.toString().strip());
      }
    } finally {
      process.destroyForcibly();
    }
  }

  /** What qemu-img writes: how far it is, again and again on one line, and what went wrong. */
  private static final class Said {
    /** Set by the thread that reads, looked at by the one that waits. */
    private volatile int percent;

    /** Grows by what is no progress; complete when the reading thread has ended. */
    private final StringBuilder complaint = new StringBuilder();

    void read(InputStream stream) {
      StringBuilder line = new StringBuilder();
      try (stream) {
        for (int c = stream.read(); c >= 0; c = stream.read()) {
          if (c != '\r' && c != '\n') {
            line.append((char) c);
          } else {
            take(line.toString());
            line.setLength(0);
          }
        }
        take(line.toString());
      } catch (IOException ended) {
        // Its exit code says how it went.
      }
    }

    private void take(String line) {
      Matcher m = PERCENT.matcher(line);
      if (m.find()) {
        percent = Integer.parseInt(m.group(1));
      } else if (!line.isBlank() && complaint.length() < MAX_COMPLAINT) {
        String text =
            new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        complaint.append(text.strip()).append(' ');
      }
    }
  }
}
