package org.quorate.cluster.link;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.PropertyString;

/** The parameters {@code link0} … {@code link7}: {@code 10.0.1.1} or {@code address=10.0.1.1}. */
public final class LinkOptions {
  public static final String NAMES = "link[0-7]";

  private LinkOptions() {}

  public static SortedMap<Integer, LinkAddress> parse(Map<String, String> given) {
    SortedMap<Integer, LinkAddress> links = new TreeMap<>();
    given.forEach((name, text) -> {
      String address =
          PropertyString.parse(text, "address")
              .get("address")
              .orElseThrow(() ->
                  new InvalidInput(
                      Message.of(
                          "link.address-missing",
                          "--{name} '{value}' has no address: use, for example, --{name} 10.0.1.1",
                          name,
                          text)));
      links.put(Integer.parseInt(name.substring("link".length())), new LinkAddress(address));
    });
    return links;
  }

  /**
   * @throws InvalidInput if an address does not belong to this host: Corosync would never start
   */
  public static void requireLocal(SortedMap<Integer, LinkAddress> links) {
    links.forEach((number, address) -> {
      if (!isLocal(address)) {
        throw new InvalidInput(
            Message.of(
                "link.address-not-local",
                "--link{number} {address} is not an address of this host: see 'ip address'",
                number,
                address.value()));
      }
    });
  }

  private static boolean isLocal(LinkAddress address) {
    try {
      return NetworkInterface.getByInetAddress(InetAddress.getByName(address.value())) != null;
    } catch (UnknownHostException | SocketException unknown) {
      return false;
    }
  }
}
