package org.quorate.ha.probe;

import org.quorate.ha.lrm.Remedy;
import org.quorate.model.ServiceId;

/** A command of the health state machine. */
public sealed interface HealthCommand {
  ServiceId service();

  /** Probe once and pass the result to a later step; at most one probe runs per guest. */
  record Look(HealthCheck check) implements HealthCommand {
    @Override
    public ServiceId service() {
      return check.service();
    }
  }

  /** A remedy for the LRM; pending until it is consumed or withdrawn. */
  record Apply(ServiceId service, Remedy remedy, String reason) implements HealthCommand {}

  record Withdraw(ServiceId service) implements HealthCommand {}

  /** A message for users: why no action is taken, or that a problem has ended. */
  record Tell(ServiceId service, String sentence) implements HealthCommand {}
}
