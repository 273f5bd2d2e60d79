package org.quorate.firewall.rules;

/** From the point of view of the host or guest; {@code FORWARD} is what a host routes. */
public enum Direction {
  IN,
  OUT,
  FORWARD
}
