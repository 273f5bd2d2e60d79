package org.quorate.firewall.rules;

/**
 * Traffic of a host that passes whatever the rules say, with its replies.
 *
 * @param purpose such as "Corosync link 0"
 * @param direction {@code IN} or {@code OUT}: that of the first packet
 * @param untracked exempt from connection tracking, whose table may be full. Replies then need an
 *     entry of their own.
 */
public record RequiredTraffic(
    String purpose, Direction direction, AddressSet peers, Service service, boolean untracked) {}
