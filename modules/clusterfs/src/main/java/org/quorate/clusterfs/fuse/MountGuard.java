package org.quorate.clusterfs.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.List;
import org.quorate.model.io.ReadLimit;

/**
 * A small process that outlives a killed daemon and removes its dead mount. Otherwise every access
 * fails with ENOTCONN until the daemon is restarted. Start it before mounting, and stop it after
 * unmounting.
 */
public final class MountGuard implements AutoCloseable {
  private static final String SCRIPT = "mount-guard.sh";

  private final Process process;

  private MountGuard(Process process) {
    this.process = process;
  }

  /**
   * Starts it, in a session of its own: a signal to the daemon's group does not reach it.
   *
   * @throws IOException when setsid(1) or sh(1) cannot be run
   */
  public static MountGuard start(Path target) throws IOException {
    List<String> argv =
        List.of("setsid", "sh", "-c", script(), "quorate-mount-guard", target.toString());
    return new MountGuard(
        new ProcessBuilder(argv)
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD)
            .start());
  }

  private static String script() throws IOException {
    try (InputStream in = MountGuard.class.getResourceAsStream(SCRIPT)) {
      if (in == null) {
        throw new IOException(SCRIPT + " is missing from the installation: reinstall quorate");
      }
      return new String(ReadLimit.DEFAULT.readBytes(in, SCRIPT), UTF_8);
    }
  }

  /** Lets the process exit; it finds no dead mount. */
  @Override
  public void close() throws IOException {
    process.getOutputStream().close();
  }
}
