package org.quorate.storage.block;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.quorate.storage.process.Program;
import org.quorate.storage.process.Whole;

/** Runs programs of the host that have to succeed. */
@FunctionalInterface
public interface Programs {
  /** Removing a large volume takes its time. */
  Duration LIMIT = Duration.ofMinutes(2);

  /** The host's own. */
  Programs REAL =
      argv -> {
        Program.Result result = Whole.get(() -> Program.run(argv, limitOf(argv)));
        if (result.exitCode() != 0) {
          throw new IOException(
              argv.getFirst() + " failed: " + result.errors().replaceAll("\\s*\\R\\s*", "; "));
        }
        return result.output();
      };

  /**
   * ceph-volume formats or wipes whole disks in many steps. Killed in between, it leaves half an
   * OSD, so its limit only ends a run that hangs.
   */
  static Duration limitOf(List<String> argv) {
    return argv.getFirst().equals("ceph-volume") ? Duration.ofHours(6) : LIMIT;
  }

  /**
   * @return what the program wrote
   * @throws IOException with what it complained of
   */
  String run(List<String> argv) throws IOException;
}
