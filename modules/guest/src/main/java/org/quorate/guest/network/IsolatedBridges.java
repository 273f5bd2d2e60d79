package org.quorate.guest.network;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.quorate.linux.kernel.NetworkDevice;
import org.quorate.linux.kernel.PacketChannel;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/**
 * Bridges without an uplink and without an address of the host, for guests that must reach only
 * each other. {@link IsolatedLinks} joins those of several nodes. They are numbered within a group.
 *
 * @param group hexadecimal digits, of which the first four name its interfaces
 */
public record IsolatedBridges(String group) {
  private static final Path INTERFACES = Path.of("/sys/class/net");
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int NAME_DIGITS = 4;
  private static final int MTU = 1500;

  public IsolatedBridges {
    if (!group.matches("[0-9a-f]{4,32}")) {
      throw new IllegalArgumentException("invalid group of isolated bridges");
    }
  }

  /** Whether a guest that is connected to it is isolated. */
  public static boolean isOne(String bridge) {
    return bridge.matches("qt[0-9a-f]{4}n[0-9]{1,3}");
  }

  /**
   * @param number 0 to 255
   */
  public String bridge(int number) {
    return name("qt", number);
  }

  private String name(String prefix, Object number) {
    return prefix + group.substring(0, NAME_DIGITS) + "n" + number;
  }

  /** Creates those of the bridges 0 to {@code count - 1} that are missing. */
  void create(int count) throws IOException, InterruptedException {
    Set<String> existing = Bridge.names(INTERFACES);
    for (int number = 0; number < count; number++) {
      String bridge = bridge(number);
      if (!existing.contains(bridge)) {
        run("ip", "link", "add", "name", bridge, "type", "bridge", "mcast_snooping", "0");
      }
      HostIsolation.require(bridge);
      run("ip", "link", "set", "dev", bridge, "up");
    }
  }

  /** How many of them exist. */
  int count() throws IOException {
    Set<String> existing = Bridge.names(INTERFACES);
    int count = 0;
    while (existing.contains(bridge(count))) {
      count++;
    }
    return count;
  }

  /** A port of the bridge, which vanishes with its channel. */
  PacketChannel openTap(int number) throws IOException, InterruptedException {
    String tap = name("qx", number);
    if (Bridge.names(INTERFACES).contains(tap)) {
      run("ip", "link", "delete", "dev", tap); // the VXLAN device of 0.4.0
    }
    PacketChannel channel = new NetworkDevice(tap).openTap(MTU);
    try {
      HostIsolation.require(tap);
      run("ip", "link", "set", "dev", tap, "master", bridge(number), "up");
      return channel;
    } catch (IOException | InterruptedException failed) {
      channel.close();
      throw failed;
    }
  }

  /** Removes what exists of the group. */
  void remove() throws IOException, InterruptedException {
    for (String name : Bridge.names(INTERFACES)) {
      if (name.matches(name("q[tx]", "[0-9]+"))) {
        run("ip", "link", "delete", "dev", name);
      }
    }
  }

  static void run(String... argv) throws IOException, InterruptedException {
    var unused = run(List.of(argv), "");
  }

  static String run(List<String> argv, String input) throws IOException, InterruptedException {
    Program.Result result = Program.run(argv, input, LIMIT);
    if (result.exitCode() != 0) {
      throw new ExplainedIOException(
          Message.of(
              "recovery.network-failed",
              "cannot set up the isolated network: '{command}' failed: {reason}",
              String.join(" ", argv),
              result.errors()));
    }
    return result.output();
  }
}
