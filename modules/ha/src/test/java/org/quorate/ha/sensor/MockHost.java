package org.quorate.ha.sensor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A directory in place of a host's root. */
record MockHost(Path root) {
  void write(String file, String text) throws IOException {
    Files.createDirectories(root.resolve(file).getParent());
    Files.writeString(root.resolve(file), text + "\n");
  }

  void program(String file, String script) throws IOException {
    write(file, "#!/bin/sh\n" + script);
    assertThat(root.resolve(file).toFile().setExecutable(true)).isTrue();
  }

  void delete(String file) throws IOException {
    Files.delete(root.resolve(file));
  }

  /** An interface that is up and has a carrier, with further entries such as {@code bridge}. */
  void link(String name, String... entries) throws IOException {
    write("sys/class/net/" + name + "/flags", "0x1003");
    carrier(name, true);
    for (String entry : entries) {
      write("sys/class/net/" + name + "/" + entry, "");
    }
  }

  void carrier(String name, boolean present) throws IOException {
    write("sys/class/net/" + name + "/carrier", present ? "1" : "0");
  }
}
