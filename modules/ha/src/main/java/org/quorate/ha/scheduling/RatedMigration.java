package org.quorate.ha.scheduling;

/**
 * A migration and what it leads to.
 *
 * @param imbalance of the cluster afterwards, cut to 15 decimal digits
 */
public record RatedMigration(Migration migration, double imbalance) {}
