package org.quorate.api.console;

import java.nio.file.Path;
import java.util.List;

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
  record Shell(List<String> getty) implements ConsoleTarget {}
}
