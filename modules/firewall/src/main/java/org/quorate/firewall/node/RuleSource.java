package org.quorate.firewall.node;

/** The text of a firewall file, and a version of {@code cluster.fw} with which it is valid. */
record RuleSource(String text, String cluster) {}
