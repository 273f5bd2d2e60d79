package org.quorate.api.disks;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.host.HostCommands;
import org.quorate.model.NodeName;
import org.quorate.storage.config.StorageFile;

/** All of {@code /nodes/{node}/disks}. */
public final class DiskMethods implements MethodSet {
  private final List<MethodSet> parts;

  /**
   * @param root of the host's files
   */
  public DiskMethods(HostCommands host, StorageFile file, NodeName node, Path root) {
    DiskStorages storages = new DiskStorages(file, node);
    parts =
        List.of(
            new LocalDiskMethods(host),
            new DirectoryMethods(host, storages, root),
            new VolumeGroupMethods(host, storages),
            new ZfsMethods(host, storages));
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    parts.forEach(part -> methods.addAll(part.methods()));
    return methods;
  }
}
