package org.quorate.ha.probe;

import org.quorate.ha.lrm.Remedy;
import org.quorate.model.ServiceId;

/**
 * An action taken on an unhealthy guest.
 *
 * @param atMs on this node's clock; other nodes' actions are converted using their age
 */
public record HealthAction(ServiceId service, Remedy remedy, long atMs) {}
