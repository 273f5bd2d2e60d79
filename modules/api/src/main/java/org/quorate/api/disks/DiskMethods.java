package org.quorate.api.disks;

import java.util.ArrayList;
import java.util.List;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.host.disks.DiskManagement;

/** All of {@code /nodes/{node}/disks}. */
public final class DiskMethods implements MethodSet {
  private final List<MethodSet> parts;

  public DiskMethods(DiskManagement disks) {
    parts =
        List.of(
            new LocalDiskMethods(disks.disks()),
            new DirectoryMethods(disks.directories()),
            new VolumeGroupMethods(disks.lvm()),
            new ZfsMethods(disks.zfs()));
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    parts.forEach(part -> methods.addAll(part.methods()));
    return methods;
  }
}
