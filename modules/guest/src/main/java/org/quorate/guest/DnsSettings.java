package org.quorate.guest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.io.ReadLimit;

/** A guest's DNS settings. What it does not configure is the host's. */
public record DnsSettings(List<String> servers, List<String> domains) {
  /**
   * With systemd-resolved, the first file names only its loopback stub, and the second the servers.
   */
  private static final List<Path> HOST_FILES =
      List.of(Path.of("/etc/resolv.conf"), Path.of("/run/systemd/resolve/resolv.conf"));

  public static final DnsSettings NONE = new DnsSettings(List.of(), List.of());

  /** The host's settings, as far as a guest can use them. */
  public static DnsSettings ofHost() {
    return HOST_FILES.stream()
        .map(DnsSettings::read)
        .filter(one -> !one.servers.isEmpty())
        .findFirst()
        .orElse(NONE);
  }

  /** These settings if they name a server; otherwise the host's fill in what is missing. */
  public DnsSettings or(DnsSettings host) {
    return servers.isEmpty()
        ? new DnsSettings(host.servers, domains.isEmpty() ? host.domains : domains)
        : this;
  }

  private static DnsSettings read(Path file) {
    try {
      return parse(ReadLimit.DEFAULT.readString(file));
    } catch (IOException absent) {
      return parse("");
    }
  }

  /** Leaves out loopback addresses, which would lead to the guest itself. */
  public static DnsSettings parse(String text) {
    List<String> servers = new ArrayList<>();
    List<String> domains = List.of();
    for (String line : text.lines().toList()) {
      List<String> words = List.of(line.strip().split("\\s+", -1));
      List<String> values =
          words.stream().skip(1).takeWhile(word -> word.matches("[\\w.:%-]+")).toList();
      switch (words.getFirst()) {
        case "nameserver" ->
            values.stream()
                .limit(1)
                .filter(server -> !server.startsWith("127.") && !server.equals("::1"))
                .forEach(servers::add);
        case "search", "domain" ->
            domains = values.stream().filter(domain -> !domain.equals(".")).toList();
        default -> {}
      }
    }
    return new DnsSettings(servers, domains);
  }
}
