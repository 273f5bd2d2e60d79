package org.quorate.firewall.rules;

/**
 * A line of a firewall file.
 *
 * @param file relative to {@code /etc/pve}
 * @param line from 1
 */
public record Origin(String file, int line, String text) {}
