package org.quorate.ha.explain;

import org.quorate.model.ServiceId;

/**
 * A past decision or failure of a service.
 *
 * @param wallSeconds since 1970, by the clock of the reporting node
 * @param sentence without a full stop
 */
public record PastDecision(long wallSeconds, ServiceId service, String sentence) {}
