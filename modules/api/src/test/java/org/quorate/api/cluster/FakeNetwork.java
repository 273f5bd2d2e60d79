package org.quorate.api.cluster;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.api.cluster.join.OwnAddress;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.NodeName;

/** The newcomer's address is 10.0.1.2, and everybody answers but who is silent. */
final class FakeNetwork implements HostLinks {
  final Set<String> silent = new TreeSet<>();

  @Override
  public List<OwnAddress> addresses() {
    return List.of(new OwnAddress("10.0.1.2", 24), new OwnAddress("192.168.7.2", 24));
  }

  @Override
  public List<String> named(NodeName host) {
    return List.of();
  }

  @Override
  public boolean reaches(LinkAddress from, String address) {
    return !silent.contains(address);
  }
}
