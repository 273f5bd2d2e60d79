package org.quorate.guest.lxc.rootfs;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.quorate.guest.compression.StreamProcess;
import org.quorate.guest.lxc.config.IdMap;
import org.quorate.model.Progress;
import org.quorate.model.process.Uninterruptible;

/**
 * Keeps a directory in step with a container's tree. rsync is confined as tar is, since a running
 * container can replace a directory by a link while it is being read.
 */
public final class RootCopy {
  /** rsync's exit codes when files could not be read, and when files vanished. */
  private static final int PARTIAL = 23;

  private static final int VANISHED = 24;
  private static final int KIB = 1024;

  /** find and du exit with 1 if a file vanishes or cannot be read. */
  private static final Set<Integer> SURVEYED = Set.of(0, 1);

  private static final String WHITEOUT = "character special file 0:0 ";

  private static final Duration POLL = Duration.ofMillis(100);

  /** Allows for the clock of a file server. */
  private static final Duration CLOCK_MARGIN = Duration.ofSeconds(10);

  /** The patterns of the device nodes to skip are kept in memory. */
  private static final int MAX_DEVICE_BYTES = 4 << 20;

  private final Path root;
  private final Path copy;
  private final IdMap ids;
  private final List<String> options = new ArrayList<>();
  private final List<String> excludes;

  /** rsync's rules for the device nodes that it cannot create; set by {@link #survey}. */
  private String deviceRules = "";

  /** Files that change later are copied again; {@link #survey} resets it. */
  private Instant prepared = Instant.now();

  /**
   * Creates the directory.
   *
   * @param root a tree in which only the volumes to copy are mounted
   * @param copy in a directory that only root can enter
   * @param excludes patterns; one that begins with {@code /} or {@code ./} is anchored at the root
   */
  public RootCopy(Path root, Path copy, IdMap ids, List<String> excludes) throws IOException {
    this.root = root;
    this.copy = Files.createDirectory(copy);
    this.ids = ids;
    this.excludes = List.copyOf(excludes);
    Files.setAttribute(copy, "unix:uid", (int) ids.rootUid());
    Files.setAttribute(copy, "unix:gid", (int) ids.rootGid());
    options.addAll(
        List.of(
            "rsync",
            "--archive",
            "--hard-links",
            "--acls",
            "--xattrs",
            "--sparse",
            "--numeric-ids",
            "--delete",
            "--modify-window=-1", // nanoseconds: a file may change twice within a second
            "--from0",
            "--exclude-from=-"));
    ConfinedTar.ATTRIBUTES.forEach(name -> options.add("--filter=+x " + name));
    options.add("--filter=-x *");
    excludes.forEach(pattern -> options.add("--filter=- " + pattern.replaceFirst("^\\./", "/")));
  }

  /**
   * Finds the device nodes that cannot be copied, and estimates the size. Call it first.
   *
   * @return the bytes that the files occupy, without holes and excluded files
   */
  public long survey(Uninterruptible.Action goOn, Progress progress)
      throws IOException, InterruptedException {
    if (!ids.isIdentity()) {
      skipDevices(goOn, progress);
    }
    List<String> du = new ArrayList<>(List.of("du", "--summarize", "--block-size=1", "--null"));
    excludes.forEach(pattern -> du.add("--exclude=" + pattern.replaceFirst("^\\.?/", "/guest/")));
    du.add("/guest");
    List<String> total = run(du, "", SURVEYED, goOn);
    prepared = Instant.now();
    return total.isEmpty() ? 0 : Long.parseLong(total.getFirst().split("\t", -1)[0]);
  }

  /**
   * The only device that a user namespace can create is a whiteout, and rsync copies all or none.
   */
  private void skipDevices(Uninterruptible.Action goOn, Progress progress)
      throws IOException, InterruptedException {
    List<String> find =
        List.of("find", ".", "-type", "b,c", "-exec", "stat", "--printf=%F %t:%T %n\\0", "{}", "+");
    List<String> paths =
        run(find, "", SURVEYED, goOn).stream()
            .map(line -> line.substring(line.indexOf('/')))
            .toList();
    deviceRules = paths.stream().map(path -> literal(path) + "\0").collect(Collectors.joining());
    paths.stream()
        .filter(path -> !path.startsWith("/dev/")) // no restore unpacks these
        .findFirst()
        .map(path -> new String(path.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
        .ifPresent(path -> progress.warn(RootArchive.skippingDevices(path)));
  }

  /** For rsync, a backslash is an escape only in a pattern with a wildcard character. */
  private static String literal(String path) {
    return path.matches("[^*?\\[]*") ? path : path.replaceAll("[*?\\[\\\\]", "\\\\$0");
  }

  /**
   * Copies the tree while it changes. Files that cannot be read, or have changed since the survey,
   * are left to {@link #complete}: a write to a mapped page that is dirty already does not change
   * the file's time. For the same reason, flush the volumes just before this call.
   *
   * @param bytesPerSecond the bandwidth limit; 0 for none
   * @param goOn is run repeatedly, and throws to end the copy
   */
  public void approximate(long bytesPerSecond, Uninterruptible.Action goOn)
      throws IOException, InterruptedException {
    run(rsync(Math.ceilDiv(bytesPerSecond, KIB)), deviceRules, Set.of(0, PARTIAL, VANISHED), goOn);
    String since = "@" + prepared.minus(CLOCK_MARGIN).getEpochSecond();
    run(List.of("find", "/copy", "-type", "f", "-newermt", since, "-delete"), "", Set.of(0), goOn);
  }

  /** Copies what differs from the tree, which must not change meanwhile. */
  public void complete(Uninterruptible.Action goOn) throws IOException, InterruptedException {
    run(rsync(0), deviceRules, Set.of(0), goOn);
  }

  private List<String> rsync(long kibPerSecond) {
    List<String> argv = new ArrayList<>(options);
    argv.addAll(List.of("--quiet", "--bwlimit=" + kibPerSecond, "/guest/", "/copy/"));
    return argv;
  }

  /** Returns the NUL-separated output, except for whiteouts. A character stands for one byte. */
  private static List<String> exchange(StreamProcess program, String input) throws IOException {
    try (OutputStream out = program.input()) {
      out.write(input.getBytes(StandardCharsets.ISO_8859_1));
    } catch (IOException ended) {
      // The exit code decides.
    }
    List<String> kept = new ArrayList<>();
    long bytes = 0;
    try (Scanner output = new Scanner(program.output(), StandardCharsets.ISO_8859_1)) {
      output.useDelimiter("\0");
      while (output.hasNext()) {
        String line = output.next();
        if (!line.startsWith(WHITEOUT)) {
          bytes += line.length();
          if (bytes > MAX_DEVICE_BYTES) {
            throw new IOException(
                "the container has too many device nodes. Remove them, or use mode stop");
          }
          kept.add(line);
        }
      }
    }
    return kept;
  }

  private List<String> run(
      List<String> argv, String input, Set<Integer> accepted, Uninterruptible.Action goOn)
      throws IOException, InterruptedException {
    goOn.run();
    try (StreamProcess program = ConfinedTar.confine(root, Optional.of(copy), ids, argv)) {
      FutureTask<List<String>> output = new FutureTask<>(() -> exchange(program, input));
      Thread.ofPlatform().daemon().name("copy-output").start(output);
      while (!program.endsWithin(POLL)) {
        goOn.run();
      }
      int code = program.await();
      if (!accepted.contains(code)) {
        throw new IOException(
            "cannot copy the container's files to '%s' (exit code %d): %s. Check that rsync is installed, and choose a local directory with enough space with --tmpdir"
                .formatted(
                    copy, code, String.join("; ", program.messages().stream().limit(3).toList())));
      }
      return Uninterruptible.resultOf(output);
    }
  }
}
