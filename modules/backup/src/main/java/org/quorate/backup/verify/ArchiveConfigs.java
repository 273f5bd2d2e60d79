package org.quorate.backup.verify;

import java.io.IOException;
import java.nio.file.Path;
import org.quorate.backup.container.ContainerArchive;
import org.quorate.backup.vm.VmBackup;
import org.quorate.model.config.FileText;

/** Reads the configuration in an archive of any format, and none of its disks. */
public final class ArchiveConfigs {
  private ArchiveConfigs() {}

  public static String read(Path archive) throws IOException {
    return ContainerArchive.isOne(archive)
        ? ContainerArchive.config(archive).text()
        : FileText.of(VmBackup.of(archive).configFile()).text();
  }
}
