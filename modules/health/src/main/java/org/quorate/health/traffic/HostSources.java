package org.quorate.health.traffic;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.firewall.required.ClusterNeeds;
import org.quorate.firewall.required.Need;
import org.quorate.firewall.rules.Family;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.io.ServerPorts;
import org.quorate.tree.TextFiles;

/**
 * The needs that follow from this host's own files.
 *
 * @param root of its file system
 */
record HostSources(Path root) {
  private static final Pattern RESOLVER =
      Pattern.compile("(?m)^\\h*nameserver\\h+([0-9a-fA-F:.]+)");

  /** Where ifupdown, systemd-networkd and NetworkManager show that they use DHCP. */
  private static final List<String> NETWORK_FILES =
      List.of(
          "etc/network/interfaces",
          "etc/network/interfaces.d",
          "run/network/interfaces.d",
          "run/systemd/netif/links",
          "run/NetworkManager/devices");

  private static final Pattern DHCP4 =
      Pattern.compile("(?m)^\\h*(iface\\h+\\S+\\h+inet\\h+dhcp|DHCP_LEASE=|\\[dhcp4])");
  private static final Pattern DHCP6 =
      Pattern.compile(
          "(?m)^\\h*(iface\\h+\\S+\\h+inet6\\h+dhcp|dhcp\\h+1|DHCP6_CLIENT_|\\[dhcp6])");

  /** Corosync's own copy, which a joining node has before it gets the cluster's files. */
  Reading corosync() throws IOException {
    return TextFiles.read(root.resolve("etc/corosync/corosync.conf"))
        .map(file -> SharedSources.corosync(file.text()))
        .orElse(Reading.NOTHING);
  }

  /** With the servers behind systemd-resolved. The file is empty while it is being rewritten. */
  Reading resolvers() throws IOException {
    List<ServerPorts> servers =
        RESOLVER
            .matcher(texts(List.of("etc/resolv.conf", "run/systemd/resolve/resolv.conf")))
            .results()
            .flatMap(server ->
                Stream.of(
                    ServerPorts.udp(server.group(1), 53), ServerPorts.tcp(server.group(1), 53)))
            .toList();
    return new Reading(Need.to("DNS", servers), List.of(), !servers.isEmpty());
  }

  Reading dhcp() throws IOException {
    String text = texts(NETWORK_FILES);
    return Reading.of(
        Stream.of(Family.values())
            .filter(family -> (family == Family.IPV4 ? DHCP4 : DHCP6).matcher(text).find())
            .flatMap(family -> ClusterNeeds.dhcp(family).stream())
            .toList());
  }

  /** The text of these files, and of the files in these directories. */
  private String texts(List<String> places) throws IOException {
    StringBuilder text = new StringBuilder();
    for (String place : places) {
      Path path = root.resolve(place);
      try (Stream<Path> files = Files.isDirectory(path) ? Files.list(path) : Stream.of(path)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          text.append(ReadLimit.DEFAULT.readString(file, StandardCharsets.ISO_8859_1)).append('\n');
        }
      }
    }
    return text.toString();
  }
}
