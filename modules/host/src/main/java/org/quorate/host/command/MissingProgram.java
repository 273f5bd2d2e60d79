package org.quorate.host.command;

import java.io.IOException;
import java.io.Serial;
import java.util.Map;

/** A program that the host lacks, with the Debian package that provides it. */
public final class MissingProgram extends IOException {
  @Serial private static final long serialVersionUID = 1;

  private static final Map<String, String> PACKAGES =
      Map.of(
          "sgdisk",
          "gdisk",
          "smartctl",
          "smartmontools",
          "mkfs.xfs",
          "xfsprogs",
          "zpool",
          "zfsutils-linux",
          "zfs",
          "zfsutils-linux");

  MissingProgram(String program, IOException cause) {
    super("'" + program + "' is not installed on this node: " + remedy(program), cause);
  }

  private static String remedy(String program) {
    String from = program.matches("(pv|vg|lv)[a-z]+") ? "lvm2" : PACKAGES.get(program);
    return from == null
        ? "install the package that provides it"
        : "install it with 'apt install " + from + "'";
  }
}
