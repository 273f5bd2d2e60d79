package org.quorate.api.ceph;

import java.io.IOException;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.api.ApiException;
import org.quorate.api.Delegation;
import org.quorate.api.Method;
import org.quorate.ceph.CephNode;
import org.quorate.model.NodeName;
import org.quorate.model.io.ErrorText;

/** A node without Ceph leaves the methods below {@code /cluster/ceph} to one with a monitor. */
public record CephDelegation(CephNode ceph, Supplier<Collection<NodeName>> online)
    implements Delegation {
  @Override
  public Optional<NodeName> nodeFor(Method method) {
    if (!method.path().startsWith(CephMethods.CLUSTER + "/") || ceph.hasClient()) {
      return Optional.empty();
    }
    try {
      return ceph.otherMonitorNode(online.get());
    } catch (IOException unreadable) {
      throw ApiException.failed(ErrorText.message(unreadable));
    }
  }
}
