package org.quorate.api.lxc;

import java.nio.file.Path;
import org.quorate.api.Call;
import org.quorate.container.config.ContainerConfig;

/** The permission rules for a container that another cluster sends. */
public final class ArrivalRights {
  private ArrivalRights() {}

  /**
   * Refuses unless the caller may create the call's container with these options, and new volumes
   * in place of its own.
   *
   * @param path where the caller's privileges for the container count
   */
  public static void require(Call call, String path, Path etcPve, ContainerConfig config) {
    new OptionRights(call, call.vmid(), path, etcPve).requireArriving(config);
  }
}
