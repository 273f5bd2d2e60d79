package org.quorate.container.setup;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.rootfs.GuestRoot;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;

/**
 * The distribution in a container. Source: os-release(5), elf(5).
 *
 * @param type a value of {@code ostype}
 * @param major the first number of its version; 0 if it has none
 */
public record GuestSystem(String type, int major) {
  static final String UNMANAGED = "unmanaged";

  private static final Map<String, String> TYPES =
      Map.ofEntries(
          Map.entry("debian", "debian"),
          Map.entry("devuan", "devuan"),
          Map.entry("ubuntu", "ubuntu"),
          Map.entry("centos", "centos"),
          Map.entry("rhel", "centos"),
          Map.entry("almalinux", "centos"),
          Map.entry("rocky", "centos"),
          Map.entry("ol", "centos"),
          Map.entry("openeuler", "centos"),
          Map.entry("fedora", "fedora"),
          Map.entry("opensuse", "opensuse"),
          Map.entry("suse", "opensuse"),
          Map.entry("sles", "opensuse"),
          Map.entry("arch", "archlinux"),
          Map.entry("alpine", "alpine"),
          Map.entry("busybox", "alpine"),
          Map.entry("gentoo", "gentoo"),
          Map.entry("nixos", "nixos"));

  /** For systems without os-release; derived systems come before those they derive from. */
  private static final List<Map.Entry<String, String>> RELEASE_FILES =
      List.of(
          Map.entry("/etc/devuan_version", "devuan"),
          Map.entry("/etc/debian_version", "debian"),
          Map.entry("/etc/alpine-release", "alpine"),
          Map.entry("/etc/fedora-release", "fedora"),
          Map.entry("/etc/redhat-release", "centos"),
          Map.entry("/etc/SuSE-release", "opensuse"),
          Map.entry("/etc/arch-release", "archlinux"),
          Map.entry("/etc/gentoo-release", "gentoo"),
          Map.entry("/nix/store", "nixos"));

  /** The newest major versions whose file formats are known. */
  private static final Map<String, Integer> NEWEST =
      Map.of("debian", 13, "devuan", 6, "ubuntu", 26, "centos", 10, "fedora", 44, "alpine", 3);

  private static final Pattern NUMBER = Pattern.compile("[0-9]{1,8}");
  private static final int ELF_HEADER_BYTES = 20;

  /** Adds {@code ostype} and {@code arch}, where they are not set, from an unpacked tree. */
  public static ContainerConfig detect(Path root, ContainerConfig config, Progress progress)
      throws IOException {
    try (GuestRoot files = GuestRoot.open(root, config)) {
      ContainerConfig result = config;
      if (config.osType().isEmpty()) {
        result = result.with("ostype", of(files, config, progress).type());
      }
      if (config.get("arch").isEmpty()) {
        Optional<String> arch = architecture(files);
        progress.line(
            arch.map(name -> "Detected container architecture: " + name)
                .orElse("Cannot detect the container's architecture: assuming amd64"));
        result = result.with("arch", arch.orElse("amd64"));
      }
      return result;
    }
  }

  /** The configured type wins over the detected one. */
  static GuestSystem of(GuestRoot files, ContainerConfig config, Progress progress) {
    GuestSystem found = new GuestSystem(UNMANAGED, 0);
    try {
      found = read(files);
    } catch (IOException failed) {
      progress.warn("cannot read the container's release files: " + ErrorText.describe(failed));
    }
    String type = config.osType().orElse(found.type);
    if (type.equals(UNMANAGED)) {
      progress.warn(
          "the container's distribution is unknown, so its host name and network are not set up. Set 'ostype' to a similar one, or to 'unmanaged'.");
    } else if (type.equals(found.type)
        && found.major > NEWEST.getOrDefault(type, Integer.MAX_VALUE)) {
      progress.warn(
          "%s %d is an unknown version: it is set up like version %d"
              .formatted(type, found.major, NEWEST.get(type)));
    }
    return new GuestSystem(type, type.equals(found.type) ? found.major : 0);
  }

  private static GuestSystem read(GuestRoot files) throws IOException {
    String release =
        files
            .read(files.isFile("/etc/os-release") ? "/etc/os-release" : "/usr/lib/os-release")
            .orElse("");
    String id = TYPES.get(field(release, "ID").split("-", -1)[0]);
    if (id != null) {
      return new GuestSystem(id, major(field(release, "VERSION_ID")));
    }
    for (String like : field(release, "ID_LIKE").split(" ", -1)) {
      if (TYPES.containsKey(like)) {
        // A derivative has version numbers of its own.
        return new GuestSystem(TYPES.get(like), 0);
      }
    }
    for (Map.Entry<String, String> file : RELEASE_FILES) {
      if (files.exists(file.getKey())) {
        return new GuestSystem(
            file.getValue(),
            files.isFile(file.getKey()) ? major(files.read(file.getKey()).orElse("")) : 0);
      }
    }
    return new GuestSystem(UNMANAGED, 0);
  }

  private static String field(String release, String name) {
    return release
        .lines()
        .filter(line -> line.startsWith(name + "="))
        .map(line ->
            line.substring(name.length() + 1)
                .replaceAll("[\"']", "")
                .strip()
                .toLowerCase(Locale.ROOT))
        .findFirst()
        .orElse("");
  }

  private static int major(String version) {
    Matcher number = NUMBER.matcher(version);
    return number.find() ? Integer.parseInt(number.group()) : 0;
  }

  private static Optional<String> architecture(GuestRoot files) throws IOException {
    for (String program : List.of("/bin/sh", "/sbin/init", "/usr/bin/env")) {
      byte[] elf =
          files.isFile(program)
              ? files.readStart(program, ELF_HEADER_BYTES).orElse(new byte[0])
              : new byte[0];
      if (elf.length == ELF_HEADER_BYTES && ByteBuffer.wrap(elf).getInt() == 0x7f454c46) {
        return Optional.ofNullable(
            switch (ByteBuffer.wrap(elf).order(ByteOrder.LITTLE_ENDIAN).getShort(18)) {
              case 3 -> "i386";
              case 40 -> "armhf";
              case 62 -> "amd64";
              case 183 -> "arm64";
              case 243 -> elf[4] == 1 ? "riscv32" : "riscv64";
              default -> null;
            });
      }
    }
    return Optional.empty();
  }
}
