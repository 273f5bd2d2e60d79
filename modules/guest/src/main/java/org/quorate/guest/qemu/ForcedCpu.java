package org.quorate.guest.qemu;

import java.util.List;
import java.util.Optional;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;

/** A processor that a start was told instead of the one in the guest's options. */
public final class ForcedCpu {
  /** Stands among the options of such a start, and nowhere else. */
  public static final String KEY = "force-cpu";

  /** Says in a command line that no option gives the processor; the guest does not see it. */
  private static final String MARK = "null,id=forced-cpu";

  private ForcedCpu() {}

  /** Refuses what cannot be QEMU's {@code -cpu}: a model and its properties. */
  public static void require(String text) {
    if (!text.matches("[A-Za-z0-9][A-Za-z0-9_.-]*(,[A-Za-z0-9+-][A-Za-z0-9_.=+-]*)*")) {
      throw new InvalidInput(
          KEY + ": '" + Quoted.of(text) + "' is no CPU of QEMU's: use EPYC-v4,-pcid or the like");
    }
  }

  static void add(CommandLine line, String text) {
    line.add("-chardev", MARK);
    line.add("-cpu", text);
  }

  /** What a running QEMU was told. */
  static Optional<String> of(List<String> argv) {
    return argv.contains(MARK) ? Optional.of(argv.get(argv.indexOf("-cpu") + 1)) : Optional.empty();
  }
}
