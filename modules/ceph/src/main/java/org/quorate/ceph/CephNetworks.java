package org.quorate.ceph;

import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.net.Cidr;

/** The networks of Ceph's options. */
final class CephNetworks {
  /** Ceph reads neither an abbreviated IPv4 address nor a zone. */
  private static final Pattern COMPLETE =
      Pattern.compile("([0-9]+\\.){3}[0-9]+|[0-9a-fA-F.]*:[0-9a-fA-F.:]*");

  private CephNetworks() {}

  static Cidr parse(String text) {
    return Cidr.of(text)
        .filter(cidr -> COMPLETE.matcher(cidr.text()).matches())
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "ceph.invalid-network",
                    "'{network}' is not a network: use CIDR notation, for example 10.0.3.0/24",
                    Quoted.of(text))));
  }
}
