package org.quorate.guest.lxc.lifecycle;

import java.io.IOException;
import java.util.Optional;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/** Provides the file systems of a container for one run. Call with the container's lock held. */
public interface RootMounts {
  /**
   * Mounts the whole tree at the container's root directory, and sets up the guest's files.
   *
   * @param fenced the container's previous node, if it is proven that it can no longer write
   */
  void mount(VmId vmid, ContainerConfig config, Optional<NodeName> fenced, Progress progress)
      throws IOException, InterruptedException;

  /** Returns only when it is proven that this node no longer writes to the volumes. */
  void release(VmId vmid) throws IOException, InterruptedException;
}
