package org.quorate.guest.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.qemu.Host;
import org.quorate.guest.qemu.Processor;
import org.quorate.guest.qemu.QemuVersion;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.process.Program;

/** What this host offers guests; asked again when another QEMU was installed. */
public final class HostProbe {
  /** A busy host that reads QEMU from its disk for the first time needs tens of seconds. */
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** {@code monitor-qmp} among the objects, {@code name "qxl-vga", bus PCI} among the devices. */
  private static final Pattern PART =
      Pattern.compile("(?m)^(?:  |name \")([A-Za-z0-9][A-Za-z0-9._-]*)");

  private static final Map<Path, HostProbe> ALL = new ConcurrentHashMap<>();

  private final Path binary;
  private @Nullable Host known;
  private @Nullable FileTime knownFor;

  private HostProbe(Path binary) {
    this.binary = binary;
  }

  /** The one of this process for that QEMU: asking it starts it three times. */
  public static HostProbe of(Path binary) {
    return ALL.computeIfAbsent(binary, HostProbe::new);
  }

  /**
   * The host's facts.
   *
   * @throws IOException when QEMU is not installed or does not tell its version
   */
  public synchronized Host host() throws IOException, InterruptedException {
    if (!Files.isExecutable(binary)) {
      throw new IOException("'" + binary + "' is missing: install the package qemu-system-x86");
    }
    FileTime installed = Files.getLastModifiedTime(binary);
    Host host = known;
    if (host == null || !installed.equals(knownFor)) {
      Program.Result result = Program.run(List.of(binary.toString(), "--version"), LIMIT);
      host =
          new Host(
              binary.toString(),
              QemuVersion.parse(result.output()),
              Processor.of(ReadLimit.DEFAULT.readString(Path.of("/proc/cpuinfo"))),
              parts(),
              Map.of(),
              Set.of(),
              Set.of());
      known = host;
      knownFor = installed;
    }
    return host;
  }

  /** The devices and objects that QEMU lists. */
  private Set<String> parts() throws IOException, InterruptedException {
    Set<String> parts = new HashSet<>();
    for (String kind : List.of("-object", "-device")) {
      Matcher name =
          PART.matcher(Program.run(List.of(binary.toString(), kind, "help"), LIMIT).output());
      while (name.find()) {
        parts.add(name.group(1));
      }
    }
    return parts;
  }
}
