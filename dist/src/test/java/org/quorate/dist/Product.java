package org.quorate.dist;

import java.io.IOException;
import java.nio.file.Path;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.daemon.ApiSettings;
import org.quorate.model.NodeName;

/** quorate-api as it is installed, wired to an empty directory. */
public final class Product {
  private Product() {}

  public static ApiDaemon start(Path directory) throws IOException {
    return start(directory, new NodeName("node1"));
  }

  public static ApiDaemon start(Path directory, NodeName node) throws IOException {
    return new ApiDaemon(
        new ApiSettings(
            node,
            "127.0.0.1",
            0,
            directory.resolve("pve"),
            directory.resolve("clusterfs.sock"),
            directory.resolve("api.sock"),
            directory.resolve("run"),
            directory.resolve("tasks"),
            directory.resolve("state"),
            directory.resolve("pam.d"),
            "quorate"));
  }
}
