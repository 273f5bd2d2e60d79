package org.quorate.guest.lxc.setup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.model.io.ReadLimit;

/** A container's DNS settings. What it does not configure is the host's. */
record Resolver(List<String> servers, List<String> domains) {
  /**
   * With systemd-resolved, the first file names only its loopback stub, and the second the servers.
   */
  private static final List<Path> HOST_FILES =
      List.of(Path.of("/etc/resolv.conf"), Path.of("/run/systemd/resolve/resolv.conf"));

  static Resolver of(ContainerConfig config) {
    if (!config.nameServers().isEmpty()) {
      return new Resolver(config.nameServers(), config.searchDomains());
    }
    Resolver host =
        HOST_FILES.stream()
            .map(Resolver::read)
            .filter(one -> !one.servers.isEmpty())
            .findFirst()
            .orElse(new Resolver(List.of(), List.of()));
    return new Resolver(
        host.servers, config.searchDomains().isEmpty() ? host.domains : config.searchDomains());
  }

  private static Resolver read(Path file) {
    try {
      return parse(ReadLimit.DEFAULT.readString(file));
    } catch (IOException absent) {
      return parse("");
    }
  }

  /** Leaves out loopback addresses, which would lead to the container itself. */
  static Resolver parse(String text) {
    List<String> servers = new ArrayList<>();
    List<String> domains = List.of();
    for (String line : Lines.of(text)) {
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
    return new Resolver(servers, domains);
  }
}
