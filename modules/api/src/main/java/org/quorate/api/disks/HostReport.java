package org.quorate.api.disks;

import java.io.IOException;
import java.util.List;
import org.quorate.api.host.HostCommands;
import org.quorate.api.host.MissingProgram;

/** What a program tells of the host. */
final class HostReport {
  private HostReport() {}

  /** Its output; nothing on a host that lacks the program, and with it what it would tell of. */
  static String of(HostCommands host, List<String> argv) throws IOException, InterruptedException {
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
