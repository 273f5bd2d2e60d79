package org.quorate.lab;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.lab.RecordHistory.Acknowledged;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.plan.Site;
import org.quorate.lab.process.Command;
import tools.jackson.databind.json.JsonMapper;

/**
 * The production network of guests that move between the lab's two clusters. Both switches have the
 * same address in it, and receive the guests' acknowledgements there.
 */
final class GuestNetwork implements Closeable {
  static final String SERVER = address(254);
  static final int PORT = 9997;
  private static final int READ_LIMIT_MS = 2000;
  private static final int BACKLOG = 16;

  /** The hardware addresses of the lab's nodes, BMCs and switches begin with 02:70. */
  private static final String COUNTER =
      """
      table bridge guests {
        counter frames {
        }
        chain count {
          type filter hook prerouting priority 0; policy accept;
          ether saddr & ff:ff:00:00:00:00 != 02:70:00:00:00:00 counter name frames
        }
      }
      """;

  private final Map<String, RecordHistory> histories = new ConcurrentHashMap<>();
  private final List<Closeable> sockets = new ArrayList<>();

  GuestNetwork() throws IOException {
    InetAddress server = InetAddress.getByName(SERVER);
    for (Site site : Site.values()) {
      String namespace = site.switchNamespace();
      Namespaces.ip(
          namespace,
          List.of("addr replace %s/24 dev %s".formatted(SERVER, Network.MANAGEMENT.bridge())));
      var unused = nft(site, "-f", "-").reading(COUNTER).check();
      DatagramSocket datagrams =
          Namespaces.inside(namespace, () -> new DatagramSocket(PORT, server));
      ServerSocket streams =
          Namespaces.inside(namespace, () -> new ServerSocket(PORT, BACKLOG, server));
      sockets.addAll(List.of(datagrams, streams));
      Thread.ofPlatform().daemon().start(() -> receive(site, datagrams));
      Thread.ofPlatform().daemon().start(() -> accept(site, streams));
    }
  }

  static String address(int host) {
    return "10.72.0." + host;
  }

  /** Gives a node an address, for its readiness checks, until it reboots. */
  static void connect(TestLab lab, LabNode node) {
    String address = address(10 * node.site().ordinal() + node.index()) + "/24";
    var unused = lab.run(node, "ip", "address", "replace", address, "dev", node.site().bridge());
  }

  /** Of the guest with that name. */
  RecordHistory history(String guest) {
    return histories.computeIfAbsent(guest, any -> new RecordHistory());
  }

  /** How many frames of guests have reached that site's switch, on any of its networks. */
  long frames(Site site) {
    String counter = nft(site, "--json", "list counter bridge guests frames").check();
    return new JsonMapper().readTree(counter).findValue("packets").asLong();
  }

  private static Command nft(Site site, String... arguments) {
    List<String> argv = new ArrayList<>(List.of("nft"));
    argv.addAll(List.of(arguments));
    return Command.of(argv).by(Namespaces.enter(site.switchNamespace()), " in the switch");
  }

  private void receive(Site site, DatagramSocket socket) {
    DatagramPacket packet = new DatagramPacket(new byte[256], 256);
    try {
      while (true) {
        socket.receive(packet);
        take(site, new String(packet.getData(), 0, packet.getLength(), US_ASCII));
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void accept(Site site, ServerSocket server) {
    while (!server.isClosed()) {
      try (Socket client = server.accept()) {
        client.setSoTimeout(READ_LIMIT_MS);
        String line =
            new BufferedReader(new InputStreamReader(client.getInputStream(), US_ASCII)).readLine();
        if (line != null) {
          take(site, line);
        }
      } catch (IOException stoppedOrClosed) {
        // That record is not acknowledged.
      }
    }
  }

  private void take(Site site, String line) {
    String[] words = line.split(" ", 2);
    history(words[0]).add(Acknowledged.parse(site, Instant.now(), words[1]));
  }

  @Override
  public void close() throws IOException {
    for (Closeable socket : sockets) {
      socket.close();
    }
  }
}
