package org.quorate.clusterfs.daemon;

import java.util.List;
import java.util.Optional;
import org.quorate.model.Quoted;

/** The command line, with the options administrators know from pmxcfs(8). */
sealed interface Arguments {
  /**
   * Serve the files.
   *
   * @param local as if there were no cluster, to repair one
   */
  record Serve(boolean local) implements Arguments {}

  /** Print this text and exit. */
  record Print(String text) implements Arguments {}

  String HELP =
      """
      Usage: quorate-clusterfs [--local]

      Serves /etc/pve, this node's copy of the cluster's configuration files.

        -l, --local       local mode, for repairs: corosync.conf is ignored, files are writable
                          and not replicated; when done, stop it and start the service
        -f, --foreground  stay in the foreground, as quorate-clusterfs always does; called as
                          pmxcfs it goes to the background without this option
        -h, --help        show this help and exit
        -v, --version     show the version and exit
      """;

  /**
   * Parses the command line.
   *
   * @throws StartupFailure for an unknown option
   */
  static Arguments parse(List<String> words) throws StartupFailure {
    boolean local = false;
    for (String word : words) {
      switch (word) {
        case "-h", "--help" -> {
          return new Print(HELP);
        }
        case "-v", "--version" -> {
          return new Print("quorate-clusterfs " + version() + "\n");
        }
        case "-l", "--local" -> local = true;
        case "-f", "--foreground" -> {}
        default -> throw new StartupFailure("unknown option '" + Quoted.of(word) + "': see --help");
      }
    }
    return new Serve(local);
  }

  /** As the jar's manifest has it; classes outside a jar have none. */
  private static String version() {
    return Optional.ofNullable(Arguments.class.getPackage().getImplementationVersion())
        .orElse("(not packaged)");
  }
}
