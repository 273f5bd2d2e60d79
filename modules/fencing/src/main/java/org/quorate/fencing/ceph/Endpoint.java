package org.quorate.fencing.ceph;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * Where a Ceph daemon listens.
 *
 * @param host an IP address as Ceph and ss(8) write it: {@code 10.0.3.1}, {@code [fd00::1]}
 */
record Endpoint(String host, int port) {
  private static final Pattern FORM =
      Pattern.compile("(\\[[0-9a-fA-F:.]+]|[0-9]+(?:\\.[0-9]+){3}):([1-9][0-9]{0,4})");

  /** The endpoints of a daemon in the monitor map or OSD map; none if it has never run. */
  static List<Endpoint> of(JsonNode daemon) {
    List<Endpoint> all = new ArrayList<>();
    for (JsonNode address : daemon.path("public_addrs").path("addrvec")) {
      Matcher form = FORM.matcher(address.path("addr").asString(""));
      if (form.matches()) {
        all.add(new Endpoint(form.group(1), Integer.parseInt(form.group(2))));
      }
    }
    return all;
  }

  InetSocketAddress address() {
    return new InetSocketAddress(InetAddress.ofLiteral(host), port);
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
