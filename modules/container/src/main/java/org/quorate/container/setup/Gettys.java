package org.quorate.container.setup;

import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Offers a login on each of a container's ttys, and on no other. */
final class Gettys {
  private static final int MAX_TTYS = 6;
  private static final String UNIT = "container-getty@.service";
  private static final String WANTS = "/etc/systemd/system/getty.target.wants/";
  private static final Pattern INITTAB_GETTY =
      Pattern.compile("#?([^:#\\s]*:[0-9]*:respawn:.*getty.*\\btty([1-6])\\b.*)");

  private Gettys() {}

  static void write(ManagedFiles files, int ttys) throws IOException {
    for (String units : List.of("/usr/lib/systemd/system/", "/lib/systemd/system/")) {
      if (files.root().isFile(units + UNIT)) {
        for (int tty = 1; tty <= MAX_TTYS; tty++) {
          String link = WANTS + UNIT.replace("@", "@" + tty);
          if (tty > ttys) {
            files.remove(link);
          } else if (!files.root().exists(link)) {
            files.link(link, units + UNIT);
          }
        }
        break;
      }
    }
    if (files.root().isFile("/etc/inittab")) {
      files.edit("/etc/inittab", 0644, text -> inittab(text, ttys));
    }
  }

  /** Comments the lines of absent ttys out, and the first line of each present one in. */
  static String inittab(String text, int ttys) {
    List<String> lines = Lines.of(text);
    Set<String> active = new HashSet<>();
    lines.stream()
        .filter(line -> !line.startsWith("#"))
        .map(Gettys::getty)
        .flatMap(Optional::stream)
        .forEach(getty -> active.add(getty.group(2)));
    lines.replaceAll(line ->
        getty(line)
            .map(getty ->
                Integer.parseInt(getty.group(2)) > ttys
                    ? "#" + getty.group(1)
                    : active.add(getty.group(2)) ? getty.group(1) : line)
            .orElse(line));
    return Lines.join(lines);
  }

  /** The length bounds the pattern's backtracking. */
  private static Optional<Matcher> getty(String line) {
    return Optional.of(line)
        .filter(text -> text.length() < 256)
        .map(INITTAB_GETTY::matcher)
        .filter(Matcher::matches);
  }
}
