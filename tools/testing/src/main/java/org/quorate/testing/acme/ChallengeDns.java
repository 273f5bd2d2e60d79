package org.quorate.testing.acme;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.quorate.testing.ShellScript;

/** {@code pebble-challtestsrv}: resolves every name to 127.0.0.1, and takes records over HTTP. */
public final class ChallengeDns implements AutoCloseable {
  private final int port = LoopbackServer.freePort();
  private final int management = LoopbackServer.freePort();
  private final Path directory;
  private final LoopbackServer server;

  public ChallengeDns(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    List<String> command =
        new ArrayList<>(
            List.of(
                "pebble-challtestsrv",
                "-dns01=127.0.0.1:" + port,
                "-management=127.0.0.1:" + management,
                "-http01=",
                "-https01=",
                "-tlsalpn01=",
                "-defaultIPv6="));
    if (ShellScript.sh(directory, "pebble-challtestsrv -h || true").contains("-doh ")) {
      command.add("-doh=");
    }
    server = new LoopbackServer(directory, command, port, management);
  }

  public int port() {
    return port;
  }

  /** Calls the management API, such as {@code set-cname}. */
  public void post(String action, String json) throws IOException, InterruptedException {
    ShellScript.sh(directory, curl() + action + " -d '" + json + "'");
  }

  private String curl() {
    return "curl -fsS --noproxy '*' http://127.0.0.1:" + management + "/";
  }

  /**
   * Installs a DNS hook for this server. It appends each action and name to {@code FILE.calls}.
   *
   * @param last further shell commands
   */
  public void installHook(Path file, String last) throws IOException {
    var mode = PosixFilePermissions.fromString("rwx------");
    Files.createDirectories(file.resolveSibling(""), PosixFilePermissions.asFileAttribute(mode));
    Files.writeString(
        file,
        """
        #!/bin/sh -e
        case $1 in add) action=set-txt ;; remove) action=clear-txt ;; esac
        %s$action -d '{"host":"'"$2"'.","value":"'"$3"'"}'
        echo "$1 $2" >>"$0.calls"
        %s
        """
            .formatted(curl(), last));
    Files.setPosixFilePermissions(file, mode);
  }

  @Override
  public void close() {
    server.close();
  }
}
