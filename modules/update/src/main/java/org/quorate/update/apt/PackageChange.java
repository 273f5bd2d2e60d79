package org.quorate.update.apt;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A package that an upgrade installs, replaces or removes.
 *
 * @param oldVersion empty text if it is not installed
 * @param version empty text if it is removed
 * @param origin the repository's label
 */
public record PackageChange(String name, String oldVersion, String version, String origin) {
  private static final Pattern INSTALL =
      Pattern.compile("Inst (\\S+) (?:\\[(\\S+)] )?\\((\\S+) ([^:\\[]*).*");
  private static final Pattern CONFIGURE = Pattern.compile("Conf (\\S+) \\((\\S+) ([^:\\[]*).*");
  private static final Pattern REMOVE = Pattern.compile("(?:Remv|Purg) (\\S+) \\[(\\S+)].*");

  /** Ceph's packages do not restart its daemons. */
  private static final Pattern NEEDS_REBOOT =
      Pattern.compile(
          "(linux-image-.*|.*-microcode|firmware-.*|zfs-dkms|libc6|systemd|dbus|ceph-(base|mon|mgr|osd|mds))(:.*)?");

  /** Reads the output of {@code apt-get --simulate}. */
  public static List<PackageChange> parse(String simulation) {
    List<PackageChange> changes = new ArrayList<>();
    simulation
        .lines()
        .forEach(line -> {
          Matcher install = INSTALL.matcher(line);
          Matcher remove = REMOVE.matcher(line);
          Matcher configure = CONFIGURE.matcher(line);
          if (install.matches()) {
            changes.add(
                new PackageChange(
                    install.group(1),
                    Objects.requireNonNullElse(install.group(2), ""),
                    install.group(3),
                    install.group(4).strip()));
          } else if (remove.matches()) {
            changes.add(new PackageChange(remove.group(1), remove.group(2), "", ""));
          } else if (configure.matches()
              && changes.stream().noneMatch(change -> change.name().equals(configure.group(1)))) {
            // An earlier installation was interrupted.
            changes.add(
                new PackageChange(
                    configure.group(1),
                    configure.group(2),
                    configure.group(2),
                    configure.group(3).strip()));
          }
        });
    return changes;
  }

  /** Whether the package takes effect only after a reboot. */
  public boolean needsReboot() {
    return !version.isEmpty() && NEEDS_REBOOT.matcher(name).matches();
  }

  /** As an argument of {@code apt-get install}. */
  String argument() {
    return version.isEmpty() ? name + "-" : name + "=" + version;
  }
}
