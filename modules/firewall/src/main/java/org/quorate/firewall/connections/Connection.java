package org.quorate.firewall.connections;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.firewall.rules.Address;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * A TCP or UDP conntrack entry, and the line in which nodes exchange it.
 *
 * @param client the sender of the first packet
 * @param tcpState the kernel's number; 0 for UDP
 * @param replied whether packets were seen in both directions
 */
record Connection(
    int protocol,
    End client,
    End server,
    int tcpState,
    boolean replied,
    int timeoutSeconds,
    Role guest) {
  private static final Pattern LINE =
      Pattern.compile(
          "(6|17) (\\S+) (\\d{1,5}) (\\S+) (\\d{1,5}) (\\d) (replied|new) (\\d{1,8})"
              + " (CLIENT|SERVER|UNKNOWN)");

  record End(Address address, int port) {}

  /** Which end the guest is. */
  enum Role {
    CLIENT,
    SERVER,
    UNKNOWN
  }

  Optional<Address> guestAddress() {
    return switch (guest) {
      case CLIENT -> Optional.of(client.address());
      case SERVER -> Optional.of(server.address());
      case UNKNOWN -> Optional.empty();
    };
  }

  String line() {
    return "%s %s %s %s %s %s %s %s %s"
        .formatted(
            protocol,
            client.address(),
            client.port(),
            server.address(),
            server.port(),
            tcpState,
            replied ? "replied" : "new",
            timeoutSeconds,
            guest);
  }

  static Connection parse(String line) {
    Matcher parts = LINE.matcher(line);
    if (!parts.matches()) {
      throw invalid(line);
    }
    End client = end(parts, 2).orElseThrow(() -> invalid(line));
    End server =
        end(parts, 4)
            .filter(end -> end.address().family() == client.address().family())
            .orElseThrow(() -> invalid(line));
    return new Connection(
        Integer.parseInt(parts.group(1)),
        client,
        server,
        Integer.parseInt(parts.group(6)),
        parts.group(7).equals("replied"),
        Integer.parseInt(parts.group(8)),
        Role.valueOf(parts.group(9)));
  }

  private static Optional<End> end(Matcher parts, int group) {
    int port = Integer.parseInt(parts.group(group + 1));
    return Address.parse(parts.group(group))
        .filter(_ -> port <= 0xffff)
        .map(address -> new End(address, port));
  }

  private static InvalidInput invalid(String line) {
    return new InvalidInput(
        Message.of(
            "migration.invalid-conntrack-entry",
            "'{line}' is not a conntrack entry",
            Quoted.of(line)));
  }
}
