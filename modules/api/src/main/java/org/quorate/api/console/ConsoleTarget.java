package org.quorate.api.console;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/** What a console shows. */
public sealed interface ConsoleTarget {
  /** A guest's display, at QEMU's socket. */
  record Screen(Path socket) implements ConsoleTarget {}

  /** A guest's serial port, at QEMU's socket. */
  record SerialPort(Path socket) implements ConsoleTarget {}

  /**
   * A shell of this node, or the console of a container.
   *
   * @param getty the login command, to which the terminal's name and type are appended, see
   *     agetty(8)
   */
  record Shell(List<String> getty) implements ConsoleTarget {
    /** Leaves the session of quorate-api, and the terminal as it is. */
    public static final List<String> GETTY = List.of("setsid", "agetty", "--noclear", "--noissue");

    /**
     * A program instead of a login. The getty splits its arguments at blanks, and replaces
     * backslash escapes.
     */
    public static Shell running(List<String> program) {
      if (!program.stream().allMatch(word -> word.matches("[^\\s\\\\]+"))) {
        throw new Refused(
            Message.of(
                "console.invalid-argument",
                "cannot open a terminal for {program}: an argument contains a blank or a backslash",
                program));
      }
      List<String> argv = new ArrayList<>(GETTY);
      argv.addAll(
          List.of(
              "--skip-login",
              "--login-program",
              "/usr/bin/env",
              "--login-options",
              String.join(" ", program)));
      return new Shell(List.copyOf(argv));
    }
  }
}
