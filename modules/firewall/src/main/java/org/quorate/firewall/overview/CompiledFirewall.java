package org.quorate.firewall.overview;

/**
 * What the files give for a node.
 *
 * @param ruleset a script for {@code nft -f}
 */
public record CompiledFirewall(String ruleset) {}
