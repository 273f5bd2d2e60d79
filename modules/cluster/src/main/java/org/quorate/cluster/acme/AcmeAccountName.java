package org.quorate.cluster.acme;

/** A row of the list of accounts. */
public record AcmeAccountName(String name) {}
