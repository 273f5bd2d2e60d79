package org.quorate.ha.impairment;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.corosync.conf.LinkAddress;

/** An IP address that answers on a bridge while its uplink works, such as the guests' gateway. */
public record UplinkProbe(String bridge, String address) {
  private static final Pattern FORM =
      Pattern.compile("([A-Za-z][\\w.-]{0,14})@([0-9A-Fa-f:.]{2,45})");

  /** Reads {@code BRIDGE@ADDRESS}. */
  static Optional<UplinkProbe> parse(String text) {
    Matcher form = FORM.matcher(text);
    return form.matches() && LinkAddress.isUnicast(form.group(2))
        ? Optional.of(new UplinkProbe(form.group(1), form.group(2)))
        : Optional.empty();
  }

  public boolean isIpv6() {
    return address.contains(":");
  }

  /** {@code BRIDGE@ADDRESS}. */
  public String text() {
    return bridge + "@" + address;
  }
}
