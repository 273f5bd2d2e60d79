package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.guest.belongings.Belonging;
import org.quorate.guest.belongings.OptionParts;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;

/**
 * Reads all that belongs to a stopped guest from a cluster's files and disks, without the daemon. A
 * volume stands for its content, so that a copy equals its original.
 */
record ObservedGuest(TestedCluster site, GuestType type, int vmid) {

  private static final Pattern MAC = Pattern.compile("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}");
  private static final Pattern VOLUME = Pattern.compile("(\\w+):([0-9]+/[^,]+)");

  /** The shared files that name guests. */
  private static final Map<String, Belonging> FILES =
      Map.of(
          "ha/rules.cfg", Belonging.HA_RULES,
          "ha/quorate-order.cfg", Belonging.HA_RULES,
          "ha/quorate-probes.cfg", Belonging.HA_RULES,
          "jobs.cfg", Belonging.BACKUP_JOBS,
          "remote-replication.cfg", Belonging.REMOTE_JOBS,
          "protection.cfg", Belonging.RECOVERY_TARGETS);

  Path file() {
    return site.etcPve().resolve(type.configPath(site.nodeOf(vmid), new VmId(vmid)));
  }

  /** A path of the guest's node. */
  Path reach(Path path) {
    return site.reach(site.nodeOf(vmid), path);
  }

  /** The current options. */
  SortedMap<String, String> options() throws IOException {
    SortedMap<String, String> options = new TreeMap<>();
    read(file())
        .lines()
        .takeWhile(line -> !line.startsWith("["))
        .filter(line -> line.contains(": ") && !line.startsWith("#"))
        .forEach(line -> options.put(line.split(": ", 2)[0], line.split(": ", 2)[1]));
    return options;
  }

  /** The image of a volume in an option's value. */
  Optional<Path> image(String value) {
    Matcher volume = VOLUME.matcher(value);
    if (!volume.lookingAt()) {
      return Optional.empty();
    }
    String name = volume.group(2);
    String file = volume.group(1).startsWith("btrfs") ? name.replace(".raw", "/disk.raw") : name;
    return Optional.of(reach(site.storage(volume.group(1)).resolve("images/" + file)));
  }

  /** A part that it does not have is absent. */
  Map<Belonging, SortedSet<String>> parts() throws IOException, InterruptedException {
    Map<Belonging, SortedSet<String>> parts = new EnumMap<>(Belonging.class);
    for (Map.Entry<String, String> option : options().entrySet()) {
      String key = option.getKey();
      String value = option.getValue();
      if (key.startsWith("net")) {
        Matcher mac = MAC.matcher(value);
        assertThat(mac.find()).isTrue();
        add(parts, Belonging.IDENTITY, key + " " + mac.group());
        add(parts, Belonging.NETWORK, key + " " + mac.replaceAll(""));
      } else if (value.equals("none,media=cdrom")) {
        add(parts, Belonging.ISO_IMAGES, key);
      } else if (!key.matches("meta|parent")) {
        String state = key + " " + withContent(value);
        OptionParts.of(type, key, value).forEach(part -> add(parts, part, state));
      }
    }
    String section = "";
    for (String line : read(file()).lines().toList()) {
      section = line.startsWith("[") ? line : section;
      if (section.isEmpty() && line.startsWith("#")) {
        add(parts, Belonging.NAME, line);
      } else if (section.toUpperCase(Locale.ROOT).contains("PENDING") && !line.isBlank()) {
        add(parts, Belonging.PENDING, line);
      } else if (line.startsWith("[") || line.startsWith("#LOST")) {
        add(parts, Belonging.SNAPSHOTS, line);
      }
    }
    addFirewall(parts);
    addEntries(parts);
    return parts;
  }

  private String withContent(String value) throws IOException, InterruptedException {
    Optional<Path> image = image(value);
    if (image.isEmpty()) {
      return value;
    }
    assertThat(image.get()).exists();
    String options = value.replaceFirst("[^,]*", "").replaceAll(",(size|format)=[^,]*", "");
    if (value.contains("cloudinit")) {
      return options;
    } else if (type == GuestType.CONTAINER) {
      return program("debugfs", "-R", "cat /note", image.get().toString()).strip() + options;
    }
    Path raw = reach(site.storage("local").resolveSibling("observed.raw"));
    // After a switchover, the first sync back begins at once, and locks the images.
    await()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(2))
        .until(() -> convertUnlessLocked(image.get(), raw));
    byte[] content = Files.readAllBytes(raw);
    int end = content.length;
    while (end > 0 && content[end - 1] == 0) { // a copy may be rounded up
      end--;
    }
    return Integer.toHexString(Arrays.hashCode(Arrays.copyOf(content, end))) + options;
  }

  private static boolean convertUnlessLocked(Path image, Path raw)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("qemu-img", "convert", "-O", "raw", image.toString(), raw.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() == 0) {
      return true;
    }
    assertThat(output).as("the failure to read %s", image).containsPattern("Failed to (get|lock)");
    return false;
  }

  private void addFirewall(Map<Belonging, SortedSet<String>> parts) throws IOException {
    String rules = read(site.etcPve().resolve("firewall/" + vmid + ".fw"));
    if (!rules.isEmpty()) {
      add(parts, Belonging.FIREWALL_RULES, rules);
    }
    options()
        .forEach((key, value) -> {
          if (rules.contains("enable: 1") && value.contains("firewall=1")) {
            add(parts, Belonging.FILTERING, key);
          }
        });
  }

  private void addEntries(Map<Belonging, SortedSet<String>> parts) throws IOException {
    for (Map.Entry<String, Belonging> file : FILES.entrySet()) {
      entries(file.getKey(), "\n\n").forEach(entry -> add(parts, file.getValue(), entry));
    }
    // A job's direction changes when its guest moves.
    entries("replication.cfg", "\n\n")
        .forEach(job ->
            add(parts, Belonging.REPLICATION_JOBS, job.replaceAll("\n\t(source|target) .*", "")));
    entries("ha/resources.cfg", "\n\n").forEach(entry -> add(parts, Belonging.HA_RESOURCE, entry));
    for (String line : entries("user.cfg", "\n")) {
      boolean pool = line.startsWith("pool:");
      add(
          parts,
          pool ? Belonging.POOL : Belonging.PERMISSIONS,
          pool ? line.split(":", -1)[1] : line);
    }
  }

  private List<String> entries(String file, String separator) throws IOException {
    return Stream.of(read(site.etcPve().resolve(file)).split(separator, -1))
        .filter(Pattern.compile("(?<![0-9-])" + vmid + "\\b").asPredicate())
        .map(String::strip)
        .toList();
  }

  private static void add(Map<Belonging, SortedSet<String>> parts, Belonging part, String state) {
    parts.computeIfAbsent(part, _ -> new TreeSet<>()).add(state);
  }

  private static String read(Path file) throws IOException {
    return Files.exists(file) ? Files.readString(file) : "";
  }

  static String program(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s: %s", List.of(command), output).isZero();
    return output;
  }
}
