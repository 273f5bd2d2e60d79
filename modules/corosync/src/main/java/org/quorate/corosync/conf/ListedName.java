package org.quorate.corosync.conf;

import org.quorate.model.NodeName;

/**
 * The name by which Quorate knows a node in Corosync's list. Corosync accepts any text as a name,
 * and uses an address if there is none; Quorate uses host names without the domain.
 */
public final class ListedName {
  private static final int NAME_MAX = 63;

  private ListedName() {}

  /** {@code pve1} of {@code pve1.example.com}; {@code 10-0-0-1} of {@code 10.0.0.1}. */
  public static NodeName of(String listed) {
    boolean address = listed.contains(":") || listed.matches("[0-9.]+");
    String label = address ? listed : listed.split("\\.", 2)[0];
    String legal = label.replaceAll("[^A-Za-z0-9]", "-").replaceAll("^-+", "");
    String cut = legal.substring(0, Math.min(legal.length(), NAME_MAX)).replaceAll("-+$", "");
    return new NodeName(cut.isEmpty() ? "unnamed" : cut);
  }
}
