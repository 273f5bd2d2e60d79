/** The pure compiler from a node's rules to nftables. Source: nft(8). */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.nft;
