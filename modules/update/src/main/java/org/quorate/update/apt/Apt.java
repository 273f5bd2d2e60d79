package org.quorate.update.apt;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.linux.process.CommandRunner;
import org.quorate.linux.process.Program;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/**
 * Runs apt and dpkg on this node.
 *
 * @param host runs a program; its failure is an exception with the program's message
 */
public record Apt(CommandRunner host) {
  /** Covers a large download on a slow line. */
  private static final Duration LIMIT = Duration.ofHours(1);

  /** For the lock of dpkg, which unattended upgrades may hold. */
  static final String LOCK_TIMEOUT = "-oDPkg::Lock::Timeout=300";

  private static final Pattern ESSENTIAL = Pattern.compile("quorate|corosync|qemu-system-x86");

  /** Guests and data move between nodes through these. */
  private static final Pattern CLUSTER = Pattern.compile(ESSENTIAL.pattern() + "|ceph-common");

  /** The packages that {@code /nodes/{node}/apt/versions} lists. */
  private static final Pattern IMPORTANT =
      Pattern.compile(
          "quorate|linux-image-[0-9].*|corosync(-qdevice)?|libknet1.*|qemu-(system-x86|utils)|ceph(-common|-mon|-osd)?|fence-agents(-common)?|ifupdown2|lvm2|ovmf|swtpm|systemd|zfsutils-linux");

  public static Apt ofThisHost() {
    return new Apt(argv -> {
      Program.Result result =
          Program.of(argv).environment("DEBIAN_FRONTEND", "noninteractive").run(LIMIT);
      if (result.exitCode() != 0) {
        String errors = reason(result).replaceAll("://[^/\\s]*@", "://").replaceAll("\\s+", " ");
        throw new ExplainedIOException(
            Message.of(
                "apt.program-failed",
                "{program} failed: {output}",
                argv.getFirst(),
                errors.substring(Math.max(0, errors.length() - 500))));
      }
      return result.output();
    });
  }

  /** The apt of Debian 12 names unmet dependencies only on its standard output. */
  private static String reason(Program.Result result) {
    int unmet = result.output().indexOf("The following packages have unmet dependencies");
    return unmet < 0
        ? result.errors()
        : result.output().substring(unmet)
            + result.errors().strip()
            + " If a package is not installable, run 'apt update' on that node.";
  }

  /** Updates the package lists, and returns apt's output. An unreachable repository is an error. */
  public String refresh() throws IOException, InterruptedException {
    return host.run(List.of("apt-get", "-q", "--error-on=any", "update"));
  }

  /**
   * What an upgrade would change.
   *
   * @param file a package file to install instead; empty text for none
   * @throws IOException also if it would remove a package that the cluster needs
   */
  public List<PackageChange> changes(String file) throws IOException, InterruptedException {
    if (!file.isEmpty() && !Files.isRegularFile(Path.of(file))) {
      throw new ExplainedIOException(missingFile(file));
    }
    List<PackageChange> changes = simulate(file);
    for (PackageChange change : changes) {
      if (change.version().isEmpty() && ESSENTIAL.matcher(change.name()).matches()) {
        throw new ExplainedIOException(
            Message.of(
                "apt.removes-essential",
                "the upgrade would remove the package {name}: check the repositories of this node",
                change.name()));
      }
    }
    return changes;
  }

  private List<PackageChange> simulate(String file) throws IOException, InterruptedException {
    return PackageChange.parse(
        host.run(
            file.isEmpty()
                ? List.of("apt-get", "--simulate", "dist-upgrade")
                // With --yes, a downgrade or a held package fails as the installation would.
                : List.of("apt-get", "--simulate", "--yes", "install", file)));
  }

  /** The arguments of {@code apt-get install} that make exactly these changes. */
  public static List<String> arguments(List<PackageChange> changes, String file) {
    // With the file among the arguments, apt finds its version by name too.
    return Stream.concat(
            Stream.of(file).filter(path -> !path.isEmpty()),
            changes.stream().map(PackageChange::argument))
        .toList();
  }

  public void download(List<String> arguments) throws IOException, InterruptedException {
    var output =
        host.run(
            Stream.concat(
                    Stream.of("apt-get", "-q", "--yes", LOCK_TIMEOUT, "--download-only", "install"),
                    arguments.stream())
                .toList());
  }

  private List<Map<String, String>> status() throws IOException, InterruptedException {
    return Stanzas.parse(host.run(List.of("dpkg-query", "--status"))).stream()
        .filter(fields -> fields.getOrDefault("Status", "").endsWith(" installed"))
        .toList();
  }

  Map<String, String> clusterVersions() throws IOException, InterruptedException {
    Map<String, String> versions = new HashMap<>();
    for (Map<String, String> fields : status()) {
      String name = fields.getOrDefault("Package", "");
      if (CLUSTER.matcher(name).matches()) {
        versions.put(name, fields.getOrDefault("Version", ""));
      }
    }
    return versions;
  }

  /** The changes that have not been made completely. */
  public List<PackageChange> missing(List<PackageChange> changes)
      throws IOException, InterruptedException {
    Map<String, String> installed = new HashMap<>();
    for (Map<String, String> fields : status()) {
      installed.put(
          fields.get("Package") + ":" + fields.get("Architecture"),
          fields.getOrDefault("Version", ""));
      installed.put(fields.get("Package"), fields.getOrDefault("Version", ""));
    }
    return changes.stream()
        .filter(change -> !installed.getOrDefault(change.name(), "").equals(change.version()))
        .toList();
  }

  /** The rows of {@code GET /nodes/{node}/apt/update}. */
  public List<AptPackage> updates() throws IOException, InterruptedException {
    List<PackageChange> changes =
        simulate("").stream()
            .filter(change ->
                !change.version().isEmpty() && !change.version().equals(change.oldVersion()))
            .toList();
    Map<String, Map<String, String>> records = new HashMap<>();
    if (!changes.isEmpty()) {
      Stanzas.parse(
              host.run(
                  Stream.concat(
                          Stream.of("apt-cache", "show"),
                          changes.stream().map(PackageChange::argument))
                      .toList()))
          .forEach(fields -> records.put(fields.get("Package"), fields));
    }
    return changes.stream()
        .map(change ->
            row(change, records.getOrDefault(change.name().split(":", 2)[0], Map.of()), false))
        .toList();
  }

  /** The rows of {@code GET /nodes/{node}/apt/versions}. */
  public List<AptPackage> versions() throws IOException, InterruptedException {
    Map<String, PackageChange> upgrades =
        simulate("").stream()
            .filter(change -> !change.version().isEmpty())
            .collect(Collectors.toMap(PackageChange::name, change -> change, (first, _) -> first));
    List<AptPackage> rows = new ArrayList<>();
    for (Map<String, String> fields : status()) {
      String name = fields.getOrDefault("Package", "");
      String version = fields.getOrDefault("Version", "");
      if (IMPORTANT.matcher(name).matches()) {
        rows.add(
            row(
                upgrades.getOrDefault(name, new PackageChange(name, version, version, "unknown")),
                fields,
                true));
      }
    }
    return rows;
  }

  private static AptPackage row(
      PackageChange change, Map<String, String> fields, boolean withState) {
    String[] description =
        fields
            .getOrDefault("Description", fields.getOrDefault("Description-en", ""))
            .split("\n", 2);
    return new AptPackage(
        change.name(),
        description[0],
        description[description.length - 1],
        Optional.of(change.oldVersion()).filter(version -> !version.isEmpty()),
        change.version(),
        change.origin(),
        fields.getOrDefault("Architecture", ""),
        fields.getOrDefault("Priority", ""),
        fields.getOrDefault("Section", ""),
        withState ? "Installed" : null,
        withState && change.name().equals("quorate") ? System.getProperty("os.version") : null);
  }

  public String changelog(String name, Optional<String> version)
      throws IOException, InterruptedException {
    return host.run(
        List.of(
            "apt-get",
            "-qq",
            "changelog",
            "--",
            name + version.map(text -> "=" + text).orElse("")));
  }

  static Message missingFile(String file) {
    return Message.of(
        "apt.file-missing",
        "{file} does not exist on this node: copy it to every node, or to a shared storage",
        file);
  }
}
