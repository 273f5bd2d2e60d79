package org.quorate.guest.lxc.setup;

import java.util.List;
import org.quorate.guest.DnsSettings;
import org.quorate.guest.lxc.config.ContainerConfig;

/** A container's DNS settings. What it does not configure is the host's. */
record Resolver(List<String> servers, List<String> domains) {
  static Resolver of(ContainerConfig config) {
    DnsSettings own = new DnsSettings(config.nameServers(), config.searchDomains());
    return of(own.or(DnsSettings.ofHost()));
  }

  private static Resolver of(DnsSettings dns) {
    return new Resolver(dns.servers(), dns.domains());
  }

  static Resolver parse(String text) {
    return of(DnsSettings.parse(text));
  }
}
