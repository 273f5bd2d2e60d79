package org.quorate.host.command;

import java.io.IOException;
import java.io.Serial;
import java.util.Map;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/** A program that the host lacks, with the Debian package that provides it. */
public final class MissingProgram extends ExplainedIOException {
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
    super(text(program), cause);
  }

  private static Message text(String program) {
    String from = program.matches("(pv|vg|lv)[a-z]+") ? "lvm2" : PACKAGES.get(program);
    return from == null
        ? Message.of(
            "host.program-missing",
            "'{program}' is not installed on this node: install the package that provides it",
            program)
        : Message.of(
            "host.package-missing",
            "'{program}' is not installed on this node: install it with 'apt install {package}'",
            program,
            from);
  }
}
