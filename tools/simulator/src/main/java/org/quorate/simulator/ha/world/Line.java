package org.quorate.simulator.ha.world;

/**
 * A line of {@code ha/crm_commands}.
 *
 * @param order identifies the administrator's command
 */
public record Line(long order, String text) {}
