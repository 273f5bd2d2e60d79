package org.quorate.firewall.rules;

/** What happens to a packet. */
public enum Action {
  ACCEPT,
  DROP,
  REJECT
}
