package org.quorate.container.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.Device;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/**
 * The device nodes of {@code devN}. A container gets a copy with its own owner and mode, so that
 * the host's node stays as it is.
 */
final class DeviceNodes {
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final int DEFAULT_MODE = 0660;

  // File types, from inode(7).
  private static final int TYPE_MASK = 0170000;
  private static final int CHARACTER = 0020000;
  private static final int BLOCK = 0060000;

  private DeviceNodes() {}

  /** Creates the nodes that do not exist yet, and returns their numbers: {@code c 10:200}. */
  static Map<String, String> create(LaunchFiles files, ContainerConfig config)
      throws IOException, InterruptedException {
    Map<String, String> numbers = new HashMap<>();
    for (Device device : config.devices()) {
      Path node = files.special(device.key());
      if (!Files.exists(node)) {
        create(node, device, config);
      }
      numbers.put(device.key(), numbers(device, node));
    }
    return numbers;
  }

  private static void create(Path node, Device device, ContainerConfig config)
      throws IOException, InterruptedException {
    int uid = mapped(device, "uid", config.idMap().hostUid(device.uid().orElse(0)));
    int gid = mapped(device, "gid", config.idMap().hostGid(device.gid().orElse(0)));
    String[] words = numbers(device, Path.of(device.path())).split("[ :]", -1);
    Program.Result made =
        Program.run(
            List.of("mknod", "-m", "0", node.toString(), words[0], words[1], words[2]), LIMIT);
    if (made.exitCode() != 0) {
      throw new IOException(device.key() + ": cannot create the device node: " + made.errors());
    }
    Files.setAttribute(node, "unix:uid", uid);
    Files.setAttribute(node, "unix:gid", gid);
    int mode = device.mode().orElse(DEFAULT_MODE);
    Files.setAttribute(node, "unix:mode", mode & 0777);
  }

  private static int mapped(Device device, String property, OptionalLong id) {
    return (int)
        id.orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "ct.device.unmapped",
                    "{key}: {property} is not in the container's ID map",
                    device.key(),
                    property)));
  }

  /** The encoding of makedev(3). */
  private static String numbers(Device device, Path node) throws IOException {
    int type = (Integer) Files.getAttribute(node, "unix:mode") & TYPE_MASK;
    if (type != CHARACTER && type != BLOCK) {
      throw new InvalidInput(
          Message.of(
              "ct.device.not-node",
              "{key}: '{path}' is not a device node",
              device.key(),
              device.path()));
    }
    long both = (Long) Files.getAttribute(node, "unix:rdev");
    long major = ((both >> 8) & 0xfff) | ((both >> 32) & 0xfffff000L);
    long minor = (both & 0xff) | ((both >> 12) & 0xffffff00L);
    return (type == BLOCK ? "b " : "c ") + major + ":" + minor;
  }
}
