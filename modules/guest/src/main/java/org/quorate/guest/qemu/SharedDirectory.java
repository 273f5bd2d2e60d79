package org.quorate.guest.qemu;

import java.util.List;
import org.quorate.guest.config.VirtiofsShare;

/**
 * A directory of the host that a program hands out to a guest.
 *
 * @param socket where QEMU finds that program
 * @param folder how the guest wants it
 */
public record SharedDirectory(String socket, String path, VirtiofsShare folder) {
  /** Where Debian has the program: the present one, and the one that came with QEMU 7. */
  public static final List<String> PROGRAMS =
      List.of("/usr/libexec/virtiofsd", "/usr/lib/qemu/virtiofsd");
}
