package org.quorate.bench.clusterfs;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.quorate.lab.process.Command;
import org.quorate.lab.report.LabFailure;

/**
 * A build of Quorate to compare this one with.
 *
 * @param repository this checkout
 * @param name the directory of an installation, or a git revision
 */
public record OtherBuild(Path repository, String name) {
  /** Maven may have to download that revision's libraries. */
  private static final Duration BUILD_LIMIT = Duration.ofMinutes(30);

  private boolean isInstallation() {
    return Files.isExecutable(Path.of(name, "bin/quorate-clusterfs"));
  }

  /** Refuses a name that is neither, before anything is measured. */
  public void check() {
    String commit = name + "^{commit}";
    if (!isInstallation()
        && (name.startsWith("-")
            || !Command.of("git", "-C", repository.toString(), "cat-file", "-e", commit)
                .run()
                .ok())) {
      throw new LabFailure(
          ("cannot compare with '%s': it is neither a directory with bin/quorate-clusterfs nor a"
                  + " revision of this clone. Name one with --against.")
              .formatted(name));
    }
  }

  /** The installation. A revision's package is built once, and unpacked in {@code scratch}. */
  Path installation(Path scratch, Report report) {
    if (isInstallation()) {
      return Path.of(name).toAbsolutePath();
    }
    report.say("getting the package of %s; its first build takes a few minutes", name);
    String builder = repository.resolve("bin/released-package").toString();
    String deb = Command.of(builder, name).within(BUILD_LIMIT).check().strip();
    var unused = Command.of("dpkg-deb", "-x", deb, scratch.toString()).check();
    return scratch.resolve("usr/lib/quorate");
  }
}
