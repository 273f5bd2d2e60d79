package org.quorate.api.disclosure;

import java.util.regex.Pattern;
import org.quorate.api.Call;
import org.quorate.model.Secret;

/**
 * What a caller is shown of the text of /etc/network/interfaces, in which wireless and VPN options
 * and hook commands can hold credentials.
 */
public final class InterfacesView {
  private static final Pattern LISTED =
      Pattern.compile(
          "auto|allow-[a-z]+|iface|source|source-directory|address|netmask|gateway|mtu|hwaddress"
              + "|(bridge|bond|vlan)[_-][a-z_-]+");

  private InterfacesView() {}

  /** The text with the values of unlisted options masked; root@pam misses only credentials. */
  public static String text(Call call, String file) {
    return text(call.isRoot(), file);
  }

  /** The text for a task log, which others than its starter read. */
  public static String text(String file) {
    return text(false, file);
  }

  private static String text(boolean root, String file) {
    StringBuilder shown = new StringBuilder();
    for (String line : file.replaceAll("\\\\\\R", " ").lines().toList()) {
      String option = line.strip().split("\\s+", 2)[0];
      boolean visible =
          option.isEmpty()
              || option.startsWith("#")
              || LISTED.matcher(option).matches()
              || (root && !Redaction.isSecretName(line));
      if (visible) {
        shown.append(line);
      } else {
        shown.append(line, 0, line.indexOf(option));
        shown.append(option.matches("[a-z0-9_-]+") ? option + " " : "").append(Secret.MASK);
      }
      shown.append('\n');
    }
    return shown.toString();
  }
}
