package org.quorate.guest.lxc.rootfs;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.guest.compression.StreamProcess;
import org.quorate.guest.lxc.config.IdMap;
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

  private static final Duration POLL = Duration.ofMillis(100);

  /** Allows for the clock of a file server. */
  private static final Duration CLOCK_MARGIN = Duration.ofSeconds(10);

  private final Instant created = Instant.now();
  private final Path root;
  private final Path copy;
  private final IdMap ids;
  private final List<String> options = new ArrayList<>();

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
            "--filter=+x user.*",
            "--filter=+x security.capability",
            "--filter=-x *"));
    if (!ids.isIdentity()) {
      options.add("--no-devices");
    }
    excludes.forEach(pattern -> options.add("--filter=- " + pattern.replaceFirst("^\\./", "/")));
  }

  /**
   * Copies the tree while it changes. Files that cannot be read, or have changed since this object
   * was created, are left to {@link #complete}: a write to a mapped page that is dirty already does
   * not change the file's time. For the same reason, flush the volumes just before this call.
   *
   * @param bytesPerSecond the bandwidth limit; 0 for none
   * @param goOn is run repeatedly, and throws to end the copy
   */
  public void approximate(long bytesPerSecond, Uninterruptible.Action goOn)
      throws IOException, InterruptedException {
    run(rsync(Math.ceilDiv(bytesPerSecond, KIB)), Set.of(0, PARTIAL, VANISHED), goOn);
    String since = "@" + created.minus(CLOCK_MARGIN).getEpochSecond();
    run(List.of("find", "/copy", "-type", "f", "-newermt", since, "-delete"), Set.of(0), goOn);
  }

  /** Copies what differs from the tree, which must not change meanwhile. */
  public void complete(Uninterruptible.Action goOn) throws IOException, InterruptedException {
    run(rsync(0), Set.of(0), goOn);
  }

  private List<String> rsync(long kibPerSecond) {
    List<String> argv = new ArrayList<>(options);
    argv.addAll(List.of("--quiet", "--bwlimit=" + kibPerSecond, "/guest/", "/copy/"));
    return argv;
  }

  private void run(List<String> argv, Set<Integer> accepted, Uninterruptible.Action goOn)
      throws IOException, InterruptedException {
    try (StreamProcess program = ConfinedTar.confine(root, Optional.of(copy), ids, argv)) {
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
    }
  }
}
