package org.quorate.blocks;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.quorate.linux.process.Program;

/** A pool in the Ceph that runs beside the tests on RBD. */
public final class TestedPool {
  private static final int ATTEMPTS = 5;

  private TestedPool() {}

  /**
   * Repeats the command after EPERM: without cephx, a client on a busy host may send it before it
   * has the monitor map, and the monitor refuses the empty fsid.
   *
   * @param config the path of ceph.conf
   */
  public static void create(String config, String name) throws IOException, InterruptedException {
    List<String> argv = List.of("ceph", "--conf", config, "osd", "pool", "create", name, "1");
    for (int attempt = 1; ; attempt++) {
      Program.Result result = Program.run(argv, Duration.ofMinutes(2));
      if (attempt == ATTEMPTS || !result.errors().contains("Error EPERM")) {
        assertThat(result.exitCode()).as("%s: %s", argv, result).isZero();
        return;
      }
    }
  }
}
