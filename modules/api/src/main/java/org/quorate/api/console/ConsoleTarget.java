package org.quorate.api.console;

import java.nio.file.Path;
import java.util.List;

/** What a console shows. */
public sealed interface ConsoleTarget {
  /** A guest's screen, where QEMU serves it. */
  record Screen(Path socket) implements ConsoleTarget {}

  /** A guest's serial port, where QEMU serves it. */
  record SerialPort(Path socket) implements ConsoleTarget {}

  /**
   * A shell of this node.
   *
   * @param getty lets somebody log in at the terminal whose name and type follow, see agetty(8)
   */
  record Shell(List<String> getty) implements ConsoleTarget {}
}
