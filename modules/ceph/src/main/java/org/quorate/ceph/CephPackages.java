package org.quorate.ceph;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;

/** Installs Ceph on this node from the distribution's packages. */
public final class CephPackages {
  /** Source: docs.ceph.com, "Ceph Releases". */
  private static final Map<Integer, String> RELEASES =
      Map.of(
          14,
          "nautilus",
          15,
          "octopus",
          16,
          "pacific",
          17,
          "quincy",
          18,
          "reef",
          19,
          "squid",
          20,
          "tentacle");

  private static final List<String> PACKAGES =
      List.of("ceph-common", "ceph-mon", "ceph-mgr", "ceph-osd", "ceph-mds", "qemu-block-extra");

  /** Packages that are separate only in some Debian releases. */
  private static final List<String> MORE = List.of("ceph-volume", "ceph-fuse");

  private static final Pattern VERSION = Pattern.compile("([0-9]+)\\.[0-9]+\\.[0-9]+");
  private static final Duration LIMIT = Duration.ofMinutes(30);

  private CephPackages() {}

  /** Whether a program required to create daemons is missing. */
  static boolean missing(Path root) {
    return List.of("ceph", "ceph-mon", "ceph-mgr", "ceph-osd").stream()
        .anyMatch(program -> !Files.isExecutable(root.resolve("usr/bin").resolve(program)));
  }

  /**
   * Installs Ceph.
   *
   * @param wanted a release name, such as {@code reef}; empty for the distribution's default
   */
  public static void install(CephNode place, Optional<String> wanted, Progress progress)
      throws IOException, InterruptedException {
    boolean installed = !missing(place.root());
    String version =
        installed
            ? place.programs().run(List.of("ceph", "--version"))
            : offered(place.programs().run(List.of("apt-cache", "policy", "ceph-common")));
    String name = name(version);
    if (wanted.isPresent() && !wanted.get().toLowerCase(Locale.ROOT).equals(name)) {
      throw new InvalidInput(
          installed
              ? Message.of(
                  "ceph.other-release-installed",
                  "Ceph '{wanted}' is not available: node '{node}' has {name} ({version}). Use 'pveceph install --version {name}'",
                  Quoted.of(wanted.get()),
                  place.node(),
                  name,
                  number(version))
              : Message.of(
                  "ceph.other-release-offered",
                  "Ceph '{wanted}' is not available: the configured repositories provide {name} ({version}). Use 'pveceph install --version {name}'",
                  Quoted.of(wanted.get()),
                  name,
                  number(version)));
    }
    if (installed) {
      progress.line("Ceph " + name + " (" + number(version) + ") is installed");
      return;
    }
    List<String> argv = new ArrayList<>(List.of("env", "DEBIAN_FRONTEND=noninteractive"));
    argv.addAll(List.of("apt-get", "install", "--yes", "--no-install-recommends"));
    argv.addAll(PACKAGES);
    for (String more : MORE) {
      if (!place.programs().run(List.of("apt-cache", "pkgnames", more)).isBlank()) {
        argv.add(more);
      }
    }
    progress.line("installing Ceph " + name + " (" + number(version) + ")");
    // A killed dpkg would leave packages half installed.
    Program.Result result = Program.of(argv).spareDescendants().run(LIMIT);
    result.output().lines().forEach(progress::line);
    if (result.exitCode() != 0) {
      throw new IOException("apt-get could not install Ceph: " + result.errors());
    }
  }

  /** The line {@code Candidate:} of apt-cache(8). */
  private static String offered(String policy) {
    return policy
        .lines()
        .filter(line -> line.contains("Candidate:") && VERSION.matcher(line).find())
        .findFirst()
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "ceph.no-packages",
                    "the configured repositories have no Ceph packages: run 'apt-get update', or add Debian's repository")));
  }

  private static String number(String version) {
    Matcher m = VERSION.matcher(version);
    return m.find() ? m.group() : version.strip();
  }

  /** Whether a version is older than major, minor and patch; false if it cannot be parsed. */
  static boolean before(String version, List<Integer> than) {
    Matcher m = VERSION.matcher(version);
    if (!m.find()) {
      return false;
    }
    String[] parts = m.group().split("\\.", -1);
    for (int i = 0; i < than.size(); i++) {
      int difference = Integer.compare(Integer.parseInt(parts[i]), than.get(i));
      if (difference != 0) {
        return difference < 0;
      }
    }
    return false;
  }

  /** The release that a version belongs to. */
  static String name(String version) {
    Matcher m = VERSION.matcher(version);
    return m.find()
        ? RELEASES.getOrDefault(Integer.valueOf(m.group(1)), m.group(1))
        : version.strip();
  }
}
