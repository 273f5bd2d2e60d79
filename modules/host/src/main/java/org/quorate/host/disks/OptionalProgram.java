package org.quorate.host.disks;

import java.io.IOException;
import java.util.List;
import org.quorate.host.command.HostCommands;
import org.quorate.host.command.MissingProgram;

/** What a program tells of the host. */
public final class OptionalProgram {
  private OptionalProgram() {}

  /** Its output; nothing on a host that lacks the program, and with it what it would tell of. */
  static String output(HostCommands host, List<String> argv)
      throws IOException, InterruptedException {
    try {
      return host.run(argv);
    } catch (MissingProgram absent) {
      return "";
    } catch (IOException failed) {
      if (String.valueOf(failed.getMessage()).contains("ZFS modules")) {
        return "";
      }
      throw failed;
    }
  }
}
