package org.quorate.firewall.node;

import java.util.Optional;
import org.quorate.firewall.config.FirewallPath;

/**
 * What is known of one firewall file.
 *
 * @param text empty if the file does not exist
 * @param settled whether it has been so for longer than an editor needs to write it
 */
record FileVersions(
    FirewallPath path, Optional<String> text, Optional<String> lastValid, boolean settled) {}
