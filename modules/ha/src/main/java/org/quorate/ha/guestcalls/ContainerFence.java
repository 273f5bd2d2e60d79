package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.quorate.model.VmId;

/** Ends containers without quorate-api, and proves that this host no longer writes for them. */
public interface ContainerFence {
  /** Begins to end those of these containers that run, and does not wait. */
  void kill(Set<VmId> containers);

  /**
   * Continues what {@link #kill} began, and waits briefly.
   *
   * @return whether it is proven that none of them can write; call both again otherwise
   */
  boolean prove(Set<VmId> containers, int waitMs);

  /** Whether any container may write on this host, under HA or not. */
  boolean any() throws IOException;

  /** For containers that Quorate starts. */
  static ContainerFence of(LocalContainers containers) {
    return new OwnContainerFence(containers);
  }

  /**
   * For containers that Proxmox VE starts. Nothing records their volumes, so one that runs is left
   * to the watchdog.
   *
   * @param cgroups the parent of the containers' cgroups, with one directory each
   */
  record Foreign(Path cgroups) implements ContainerFence {
    @Override
    public void kill(Set<VmId> containers) {}

    @Override
    public boolean prove(Set<VmId> containers, int waitMs) {
      return containers.stream().noneMatch(vmid -> Files.exists(cgroups.resolve(vmid.toString())));
    }

    @Override
    public boolean any() throws IOException {
      if (!Files.isDirectory(cgroups)) {
        return false;
      }
      try (DirectoryStream<Path> groups = Files.newDirectoryStream(cgroups, "[1-9]*")) {
        return groups.iterator().hasNext();
      }
    }
  }
}
