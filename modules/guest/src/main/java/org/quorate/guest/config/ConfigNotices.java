package org.quorate.guest.config;

import java.io.IOException;
import java.util.List;
import org.quorate.model.GuestType;
import org.quorate.model.config.FileNotice;
import org.quorate.model.tree.Tree;

/** The notices about a guest's configuration, or another file of {@code key: value} lines. */
public final class ConfigNotices {
  private ConfigNotices() {}

  /** The notices about the file at a path below /etc/pve; empty if it does not exist. */
  public static List<FileNotice> read(Tree tree, String path) throws IOException {
    GuestType type =
        path.contains("/" + GuestType.CONTAINER.directory() + "/")
                && !path.contains("/" + GuestType.VM.directory() + "/")
            ? GuestType.CONTAINER
            : GuestType.VM;
    return tree.file(path).stream()
        .flatMap(file -> ConfigFile.parse(type, file).problems().stream())
        .map(problem -> problem.in(path))
        .toList();
  }
}
