package org.quorate.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.function.Executable;
import org.quorate.testing.Patience;

/** A directory that hangs, like the mount of a dead NFS server. */
public final class HungMount {
  /** A FUSE mount without a server blocks every access, until its descriptor is closed. */
  private static final String HUNG_MOUNT =
      """
      exec 3<>/dev/fuse
      mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 hung "$1" && echo mounted && read -r
      exec 3>&-
      umount --lazy "$1"
      """;

  private HungMount() {}

  /** Fails unless the work ends while the directory hangs. */
  public static void during(Path directory, Executable work)
      throws IOException, InterruptedException {
    Process mount = new ProcessBuilder("bash", "-c", HUNG_MOUNT, "-", directory.toString()).start();
    try {
      assertThat(mount.inputReader().readLine()).isEqualTo("mounted");
      assertTimeoutPreemptively(Patience.LIMIT.multipliedBy(2), work);
    } finally {
      mount.getOutputStream().close();
      mount.waitFor();
    }
  }
}
