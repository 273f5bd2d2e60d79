package org.quorate.guest.lxc.launch;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.container.ContainerCgroup;
import org.quorate.model.io.ReadLimit;

/**
 * The properties of a host that LXC's configuration depends on.
 *
 * @param unified whether the controllers are those of cgroup v2
 * @param swapAccounting whether swap can be limited
 */
public record LxcHost(boolean unified, boolean swapAccounting) {
  public static final Path LXC_START = Path.of("/usr/bin/lxc-start");

  static final Path BUSYBOX = Path.of("/bin/busybox");

  /** The program header with the name of the dynamic linker is at the start of an ELF file. */
  private static final int ELF_HEAD_BYTES = 2048;

  /** Reads this host's properties. */
  public static LxcHost read(Path cgroups) throws IOException {
    if (!ContainerCgroup.isUnified(cgroups)) {
      return new LxcHost(
          false, Files.exists(cgroups.resolve("memory/memory.memsw.limit_in_bytes")));
    }
    // The root cgroup has no such file; kernels from 6.1 on ignore the option.
    String kernel = ReadLimit.DEFAULT.readString(Path.of("/proc/cmdline"));
    boolean present = Files.exists(cgroups.resolve("init.scope/memory.swap.max"));
    return new LxcHost(true, present || !kernel.contains("swapaccount=0"));
  }

  /** What must be installed before any container can start; empty if nothing is missing. */
  public static Optional<String> missingSoftware() throws IOException {
    if (!Files.isExecutable(LXC_START)) {
      return Optional.of("LXC is not installed on this node: run 'apt install lxc'");
    }
    Path enabled = Path.of("/sys/module/apparmor/parameters/enabled");
    boolean appArmor =
        Files.isDirectory(Path.of("/sys/kernel/security/apparmor"))
            && Files.isReadable(enabled)
            && ReadLimit.DEFAULT.readString(enabled).startsWith("Y");
    return appArmor && !Files.isExecutable(Path.of("/sbin/apparmor_parser"))
        ? Optional.of("apparmor_parser is not installed on this node: run 'apt install apparmor'")
        : Optional.empty();
  }

  /** Whether the DHCP client can run in an otherwise empty root directory. */
  public static boolean hasStaticBusybox() throws IOException {
    if (!Files.isExecutable(BUSYBOX)) {
      return false;
    }
    try (InputStream program = Files.newInputStream(BUSYBOX)) {
      String head = new String(program.readNBytes(ELF_HEAD_BYTES), StandardCharsets.ISO_8859_1);
      return !head.contains("/ld-linux");
    }
  }
}
