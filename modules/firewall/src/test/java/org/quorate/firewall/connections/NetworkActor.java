package org.quorate.firewall.connections;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.quorate.firewall.kernel.KernelRuleset;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.GuestFilter;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.firewall.rules.LogLevel;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.firewall.rules.Policy;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.VmId;

/** A node, guest or remote host: a JVM in a network namespace of its own, driven line by line. */
final class NetworkActor implements AutoCloseable {
  private static final VmId VM = new VmId(100);

  /** A JVM that starts without any IPv6 address does not use IPv6. */
  private static final String PREPARATION =
      "mount -t tmpfs run /run; ip link set lo up; exec \"$@\"";

  private final Process process;

  NetworkActor() throws IOException {
    process =
        new ProcessBuilder(
                "unshare",
                "--net",
                "--mount",
                "sh",
                "-ec",
                PREPARATION,
                "sh",
                System.getProperty("java.home") + "/bin/java",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Inside.class.getName())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    ask("sh echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad");
  }

  long pid() {
    return process.pid();
  }

  String ask(String command) throws IOException {
    process.outputWriter().write(command + "\n");
    process.outputWriter().flush();
    return process
        .inputReader()
        .lines()
        .filter(line -> line.startsWith("="))
        .findFirst()
        .orElseThrow(() -> new IOException("failed: " + command))
        .substring(1);
  }

  @Override
  public void close() {
    process.children().forEach(ProcessHandle::destroyForcibly); // the owner of the rules' copy
    process.destroyForcibly();
  }

  static final class Inside {
    private static final int PATIENCE_MS = 60_000;
    private final ConnectionState state = new ConnectionState();
    private final KernelRuleset kernel = new KernelRuleset(Path.of("/run/rules.nft"));
    private final Map<String, ServerSocket> listeners = new HashMap<>();
    private final Map<String, Socket> streams = new HashMap<>();
    private final Map<String, DatagramSocket> datagrams = new HashMap<>();

    void main() throws Exception {
      for (String line = IO.readln(); line != null; line = IO.readln()) {
        String[] words = line.split(" ", 2);
        IO.println("=" + answer(words[0], words[1]));
      }
    }

    private String answer(String command, String text) throws Exception {
      switch (command) {
        case "sh" -> {
          Program.Result result =
              Program.run(List.of("sh", "-ec", text), Duration.ofMillis(PATIENCE_MS));
          if (result.exitCode() != 0) {
            throw new IOException(result.errors());
          }
          return result.output().replace('\n', ' ');
        }
        case "policy" -> load(Action.valueOf(text));
        case "export" -> {
          return String.join(",", state.export(VmId.parse(text)).lines());
        }
        case "omitted" -> {
          return "" + new ConnectionState(Integer.parseInt(text)).export(VM).omitted();
        }
        case "adopt" -> state.adopt(VM, List.of(text.split(",")));
        case "flood" -> {
          try (DatagramSocket socket = new DatagramSocket()) {
            for (int port = 10_000; port < 15_000; port++) {
              socket.send(new DatagramPacket(new byte[1], 1, InetAddress.ofLiteral(text), port));
            }
          }
        }
        default -> {
          return socket(command, text.split(" ")[0], text.split(" ")[1]);
        }
      }
      return "";
    }

    private void load(Action action) throws Exception {
      Policy policy = new Policy(action, LogLevel.NOLOG, Optional.empty());
      var port =
          new GuestFilter.Port(
              new GuestInterface(0, "tap100i0", "02:00:00:00:00:01", List.of(), "vmbr0"),
              Optional.empty());
      var guest =
          new GuestFilter(VM, List.of(port), List.of(), policy, policy, true, true, false, false);
      NodeRules rules =
          new NodeRules(
              Optional.empty(), List.of(), List.of(guest), AddressSet.EMPTY, Optional.empty());
      kernel.load(kernel.compile(rules));
      // A UDP flow would otherwise expire after 30 s on a slow machine.
      for (String timeout : List.of("udp_timeout", "udp_timeout_stream")) {
        Files.writeString(Path.of("/proc/sys/net/netfilter/nf_conntrack_" + timeout), "3000");
      }
      state.follow(rules);
      state.apply();
    }

    /** Each port has a TCP connection and a UDP flow. */
    private String socket(String command, String port, String argument) throws IOException {
      switch (command) {
        case "listen", "connect" -> {
          var peer = new InetSocketAddress(InetAddress.ofLiteral(argument), Integer.parseInt(port));
          datagrams.put(port, new DatagramSocket(peer.getPort()));
          datagrams.get(port).connect(peer);
          if (command.equals("listen")) {
            listeners.put(port, new ServerSocket(peer.getPort()));
          } else {
            streams.put(port, new Socket());
            streams.get(port).connect(peer, PATIENCE_MS);
          }
        }
        case "accept" -> streams.put(port, listeners.get(port).accept());
        case "send" -> {
          datagrams.get(port).send(new DatagramPacket(new byte[1], 1));
          Socket stream = streams.get(port);
          new Thread(
                  new FutureTask<>(() -> {
                    stream.getOutputStream().write(new byte[Integer.parseInt(argument)]);
                    return true;
                  }))
              .start();
        }
        case "receive" -> {
          return receive(port, Integer.parseInt(argument), PATIENCE_MS);
        }
        case "poll" -> {
          return receive(port, 1, Integer.parseInt(argument));
        }
        default -> throw new IllegalArgumentException(command);
      }
      return "";
    }

    private String receive(String port, int bytes, int waitMs) throws IOException {
      streams.get(port).setSoTimeout(waitMs);
      datagrams.get(port).setSoTimeout(waitMs);
      return arrives("tcp", () -> streams.get(port).getInputStream().skipNBytes(bytes))
          + " "
          + arrives("udp", () -> datagrams.get(port).receive(new DatagramPacket(new byte[1], 1)));
    }

    private static String arrives(String name, Uninterruptible.Action read) throws IOException {
      try {
        Uninterruptible.run(read);
        return name;
      } catch (SocketTimeoutException dropped) {
        return "-";
      }
    }
  }
}
