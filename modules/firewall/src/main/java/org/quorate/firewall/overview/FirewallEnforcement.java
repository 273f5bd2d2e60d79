package org.quorate.firewall.overview;

/**
 * The result of {@code pve-firewall enforce}.
 *
 * @param changed false if nothing was waiting
 */
public record FirewallEnforcement(boolean changed) {}
