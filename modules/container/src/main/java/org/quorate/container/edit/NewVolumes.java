package org.quorate.container.edit;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.util.Collection;
import org.quorate.container.config.ContainerConfig;
import org.quorate.guest.volume.ProtectionOption;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/**
 * The {@link RecordedVolumes} of a container. A volume is added before it is allocated, and is
 * unmounted before it is freed.
 */
public final class NewVolumes extends RecordedVolumes<ContainerConfig> {
  private final MountedVolumes mounted;

  private NewVolumes(Factory factory, boolean whole, VmId vmid, VmId subject) {
    super(factory.context, whole, vmid, subject);
    mounted = factory.mounted;
  }

  @Override
  protected void requireRemovable(
      VmId guest, ContainerConfig config, Collection<VolumeId> volumes) {
    volumes.forEach(volume ->
        ProtectionOption.requireOff(
            guest,
            config,
            Message.of("guest.protected.remove-volume", "remove its volume '{volume}'", volume)));
  }

  @Override
  protected ContainerConfig withUnused(ContainerConfig config, VolumeId volume) {
    return config.withUnused(volume);
  }

  @Override
  protected void detach(VmId guest, VolumeId volume) throws IOException {
    mounted.release(guest, volume);
  }

  /** Creates instances from the dependencies that they share. */
  public record Factory(Context<ContainerConfig> context, MountedVolumes mounted) {
    /** Volumes for an existing container. */
    public NewVolumes of(VmId vmid) {
      return new NewVolumes(this, false, vmid, vmid);
    }

    /**
     * Reserves the ID of a new container, which has only a lock until its configuration is written.
     *
     * @param subject the container that the task is about
     * @throws FileAlreadyExistsException if a guest has the ID
     */
    public NewVolumes ofNew(VmId vmid, String lock, VmId subject)
        throws IOException, InterruptedException {
      NewVolumes made = new NewVolumes(this, true, vmid, subject);
      made.reserve(ContainerConfig.empty().with("lock", lock));
      return made;
    }

    /** As {@link RecordedVolumes#drop}. */
    public void drop(
        VmId vmid, ContainerConfig config, Collection<VolumeId> volumes, Progress progress)
        throws IOException, InterruptedException {
      try (NewVolumes gone = of(vmid)) {
        gone.drop(config, volumes, progress);
      }
    }
  }
}
