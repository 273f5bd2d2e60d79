package org.quorate.container.lifecycle;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedSet;
import org.quorate.container.files.ContainerPaths;
import org.quorate.container.launch.LaunchFiles;
import org.quorate.containment.container.ContainerCgroup;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/**
 * Finds the containers that run on this node, wherever their configuration is.
 *
 * @param cgroups normally {@link ContainerCgroup#ROOT}
 */
public record ContainerProcesses(ContainerPaths paths, Path cgroups) {
  public ContainerCgroup cgroup(VmId vmid) {
    return new ContainerCgroup(cgroups, vmid);
  }

  LaunchFiles files(VmId vmid) {
    return new LaunchFiles(paths, vmid);
  }

  public boolean isRunning(VmId vmid) throws IOException {
    return cgroup(vmid).isRunning();
  }

  public SortedSet<VmId> running() throws IOException {
    return ContainerCgroup.running(cgroups);
  }

  public void requireRunning(VmId vmid) throws IOException {
    if (!isRunning(vmid)) {
      throw new Refused(
          Message.of("ct.not-running", "{guest} not running", GuestType.CONTAINER.label(vmid)));
    }
  }

  /**
   * @param undone the consequence of a refusal: {@code cannot destroy CT 100}
   */
  public void requireStopped(VmId vmid, Message undone) throws IOException {
    if (!cgroup(vmid).isEmpty()) {
      throw new Refused(
          Message.of(
              "ct.running",
              "{failure}: stop it with '{command}' first, it is running",
              undone,
              GuestType.CONTAINER.command("shutdown", vmid))); // clients compare the end
    }
  }

  /** The host's pid of the container's init; refused if it has none now. */
  public long initPid(VmId vmid) throws IOException {
    requireRunning(vmid);
    return cgroup(vmid)
        .initPid()
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "ct.in-transition",
                    "{guest} is starting or stopping: try again",
                    GuestType.CONTAINER.label(vmid))));
  }
}
