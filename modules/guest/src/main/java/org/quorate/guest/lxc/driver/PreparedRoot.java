package org.quorate.guest.lxc.driver;

import java.util.Optional;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.lifecycle.RootMounts;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/** Refuses every start: the volumes of containers cannot be mounted yet. */
record PreparedRoot() implements RootMounts {
  @Override
  public void mount(
      VmId vmid, ContainerConfig config, Optional<NodeName> fenced, Progress progress) {
    throw new Refused("cannot start CT " + vmid + ": mounting its volumes is not supported yet");
  }

  @Override
  public void release(VmId vmid) {}
}
