package org.quorate.api;

import java.util.List;
import java.util.Optional;
import org.quorate.ha.manage.commands.HaGoal;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.ServiceId;

/** Simulates a cluster without an HA manager: commands act immediately. */
public final class NotManaged implements HaRequests {
  @Override
  public boolean managed(ServiceId sid) {
    return false;
  }

  @Override
  public List<String> forget(ServiceId sid) {
    return List.of();
  }

  @Override
  public boolean steered(ServiceId sid) {
    return false;
  }

  @Override
  public Optional<Message> obstacle(ServiceId sid) {
    return Optional.empty();
  }

  @Override
  public void request(ServiceId sid, RequestedState state) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void stop(ServiceId sid, int timeoutSeconds) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void await(ServiceId sid, HaGoal goal, Progress log) {
    // No HA manager runs here.
  }

  @Override
  public List<ServiceId> move(ServiceId sid, NodeName target) {
    throw new UnsupportedOperationException();
  }
}
