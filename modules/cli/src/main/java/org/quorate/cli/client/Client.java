package org.quorate.cli.client;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Runs one command line in quorate-api over its Unix socket. Uses java.base only and few classes of
 * it: what is loaded here is what an administrator waits for. When the daemon is not there, the
 * commands that repair a cluster run in a process of their own (see {@link Offline}).
 */
public final class Client {
  private static final int CANNOT_RUN = 255;

  private Client() {}

  public static void main(String[] args) {
    System.exit(run(meant(Arrays.asList(args))));
  }

  /** Every program tells its version, also where nothing answers it. */
  static List<String> meant(List<String> argv) {
    boolean version = argv.size() == 2 && argv.getLast().equals("--version");
    return version ? List.of("pveversion") : argv;
  }

  private static int run(List<String> argv) {
    Path path = Path.of(System.getProperty("quorate.socket", "/run/quorate/api.sock"));
    try (SocketChannel channel = connect(path)) {
      return converse(channel, argv);
    } catch (IOException unreachable) {
      if (argv.equals(List.of("--train"))) {
        return ClientTraining.run();
      }
      if (Offline.knows(argv)) {
        return Offline.run(argv);
      }
      return new DaemonWait(path, DaemonWait::isUnderWay, System.err).run(argv, unreachable);
    }
  }

  static SocketChannel connect(Path path) throws IOException {
    return SocketChannel.open(UnixDomainSocketAddress.of(path));
  }

  /** What breaks once the command was sent is no reason to send it again. */
  static int converse(SocketChannel channel, List<String> argv) {
    try {
      return new ClientSession(channel).run(argv);
    } catch (IOException broken) {
      return cannotRun(argv.getFirst(), ClientSession.CUT_SHORT);
    }
  }

  static int cannotRun(String program, String sentence) {
    System.err.println(program + ": " + sentence);
    return CANNOT_RUN;
  }
}
