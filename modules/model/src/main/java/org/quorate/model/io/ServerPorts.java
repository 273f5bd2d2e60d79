package org.quorate.model.io;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Ports at which a node connects to a server.
 *
 * @param host a name, an address, a network or {@link #ANY_HOST}; brackets and a zone are removed
 */
public record ServerPorts(String host, Transport transport, int first, int last) {
  /** For servers whose addresses are in no configuration. */
  public static final String ANY_HOST = "*";

  private static final Pattern WITH_PORT = Pattern.compile("(\\[.*]|[^:]*):([0-9]{1,5})");

  /** The protocol of the ports. */
  public enum Transport {
    TCP,
    UDP
  }

  public ServerPorts {
    host = host.strip().replaceAll("[\\[\\]]|%.*", "");
    if (first < 0 || last < first || last > 65535) {
      throw new IllegalArgumentException("not a port range: " + first + " to " + last);
    }
  }

  public static ServerPorts tcp(String host, int port) {
    return new ServerPorts(host, Transport.TCP, port, port);
  }

  public static ServerPorts udp(String host, int port) {
    return new ServerPorts(host, Transport.UDP, port, port);
  }

  /** For a server whose ports are unknown. */
  public static List<ServerPorts> all(String host) {
    return Stream.of(Transport.values())
        .map(transport -> new ServerPorts(host, transport, 1, 65535))
        .toList();
  }

  /** Reads {@code HOST}, {@code HOST:PORT} or {@code [ADDRESS]:PORT}. */
  public static ServerPorts parseTcp(String text, int defaultPort) {
    Matcher match = WITH_PORT.matcher(text);
    return match.matches()
        ? tcp(match.group(1), port(match.group(2)).orElse(defaultPort))
        : tcp(text, defaultPort);
  }

  /** Empty unless the text is a number from 1 to 65535. */
  public static Optional<Integer> port(String text) {
    return Optional.of(text)
        .filter(digits -> digits.matches("[0-9]{1,5}"))
        .map(Integer::valueOf)
        .filter(port -> port > 0 && port <= 65535);
  }
}
