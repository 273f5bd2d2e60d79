package org.quorate.update.apt;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.health.Words;
import org.quorate.model.Message;
import org.quorate.model.Plural;
import org.quorate.model.Progress;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.json.StoredJson;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery;
import tools.jackson.core.JacksonException;

/**
 * Installs downloaded packages. dpkg runs in a systemd unit of its own, because upgrading Quorate
 * restarts this daemon. The journal's record lets the next daemon collect the result, and repeat an
 * installation that a power failure interrupted.
 */
public final class PackageInstaller {
  /** The subject is the ID of the attempt. */
  public static final OperationKind KIND =
      OperationKind.persistent("package-install", "configuring", "installing")
          .retriedEvery(Duration.ofSeconds(2));

  private static final String UNIT = "quorate-package-install.service";
  private static final Message LOG_HINT =
      Message.of("apt.see-log", "see 'journalctl -u quorate-package-install' on that node");
  private static final List<String> KEEP_CONFIGURATION =
      List.of("--force-confdef", "--force-confold");

  /**
   * The packages that this node has downloaded for a run.
   *
   * @param file the local copy of a package file; empty text for none
   * @param finished the attempt whose installation has ended; empty text before that
   * @param error why it failed; empty text otherwise
   */
  public record Staged(
      String runId, List<PackageChange> changes, String file, String finished, Message error) {
    static final Staged NONE = new Staged("", List.of(), "", "", Message.EMPTY);
  }

  private final Apt apt;
  private final Journal journal;
  private final Path directory;

  /**
   * @param directory for what is staged
   */
  public PackageInstaller(Apt apt, Journal journal, Path directory) {
    this.apt = apt;
    this.journal = journal;
    this.directory = directory;
    journal.register(KIND, this::advance);
  }

  /** The installed versions of the packages that must be the same on all nodes. */
  public Map<String, String> clusterVersions() throws IOException, InterruptedException {
    return apt.clusterVersions();
  }

  public Staged staged() throws IOException {
    try {
      return StoredJson.read(
          new String(
              ReadLimit.DEFAULT.readBytes(directory.resolve("staged.json")),
              StandardCharsets.UTF_8),
          Staged.class);
    } catch (NoSuchFileException | JacksonException none) {
      return Staged.NONE;
    }
  }

  /** Durably records what is to be installed. */
  public void store(Staged staged) throws IOException {
    Files.createDirectories(directory);
    DurableFile.write(
        directory.resolve("staged.json"), StoredJson.text(staged).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Downloads the available upgrades.
   *
   * @param file a package file to install instead; empty text for none
   */
  public List<PackageChange> stage(String runId, String file)
      throws IOException, InterruptedException {
    String copy = "";
    if (file.isEmpty()) {
      var output = apt.refresh();
    } else {
      // The original may be on a storage that is not mounted after a reboot.
      Files.createDirectories(directory);
      try {
        Path path =
            Files.copy(
                Path.of(file),
                directory.resolve("package.deb"),
                StandardCopyOption.REPLACE_EXISTING);
        DurableFile.sync(path);
        copy = path.toString();
      } catch (NoSuchFileException missing) {
        throw new ExplainedIOException(Apt.missingFile(file), missing);
      }
    }
    List<PackageChange> changes = apt.changes(copy);
    if (!changes.isEmpty()) {
      apt.download(Apt.arguments(changes, copy));
    }
    store(new Staged(runId, changes, copy, "", Message.EMPTY));
    return changes;
  }

  /** Begins the installation of what is staged, unless this attempt or another has begun it. */
  public void begin(String attemptId) throws IOException, InterruptedException {
    if (journal.list(KIND).isEmpty() && !staged().finished().equals(attemptId)) {
      removeUnit();
      journal.write(KIND.of(attemptId));
    }
  }

  private Recovery.Outcome advance(Operation operation, Progress log)
      throws IOException, InterruptedException {
    Staged staged = staged();
    if (staged.finished().equals(operation.subject())) {
      return Recovery.Outcome.DONE;
    }
    Map<String, String> unit = unit();
    String state = unit.getOrDefault("SubState", "dead");
    boolean installing = unit.getOrDefault("Description", "").equals(description("installing"));
    if (state.equals("dead")) {
      // Either the first start, or the host lost power: dpkg must finish what it began.
      journal.write(operation.inPhase("configuring"));
      start(
          "configuring",
          Stream.concat(Stream.of("dpkg", "--configure", "--pending"), KEEP_CONFIGURATION.stream())
              .toList());
    } else if (!state.equals("exited") && !state.equals("failed")) {
      return Recovery.Outcome.RETRY;
    } else if (!installing) { // apt may repair what dpkg alone could not
      journal.write(operation.inPhase("installing"));
      removeUnit();
      start("installing", install(staged));
    } else {
      finish(operation, staged, state.equals("exited"), log);
      return Recovery.Outcome.DONE;
    }
    return Recovery.Outcome.RETRY;
  }

  private static List<String> install(Staged staged) {
    List<String> argv =
        new ArrayList<>(
            List.of(
                "apt-get", "-q", "--yes", Apt.LOCK_TIMEOUT, "-oDpkg::Use-Pty=0", "--mark-auto"));
    KEEP_CONFIGURATION.forEach(option -> argv.add("-oDpkg::Options::=" + option));
    argv.add("install");
    argv.addAll(Apt.arguments(staged.changes(), staged.file()));
    return argv;
  }

  private void finish(Operation operation, Staged staged, boolean succeeded, Progress log)
      throws IOException, InterruptedException {
    List<String> missing = apt.missing(staged.changes()).stream().map(PackageChange::name).toList();
    Message error =
        !succeeded
            ? Message.of(
                "apt.install-failed",
                "apt-get failed: {hint}. If it no longer finds a version, start a new run",
                LOG_HINT)
            : missing.isEmpty()
                ? Message.EMPTY
                : Message.of(
                    "apt.not-installed",
                    "not installed: {packages}; {hint}",
                    Words.listed(missing),
                    LOG_HINT);
    store(new Staged(staged.runId(), staged.changes(), staged.file(), operation.subject(), error));
    log.line(
        error.isEmpty()
            ? "installed " + Plural.of(staged.changes().size(), "package")
            : error.text());
    removeUnit();
  }

  private static String description(String phase) {
    return "Quorate rolling update, " + phase;
  }

  private Map<String, String> unit() throws IOException, InterruptedException {
    Map<String, String> properties = new HashMap<>();
    apt.host()
        .run(List.of("systemctl", "show", "--property=SubState,Description", UNIT))
        .lines()
        .map(line -> line.split("=", 2))
        .filter(pair -> pair.length == 2)
        .forEach(pair -> properties.put(pair[0], pair[1]));
    return properties;
  }

  private void start(String phase, List<String> argv) throws IOException, InterruptedException {
    // KillMode: a maintainer script may leave a daemon behind in this unit.
    var output =
        apt.host()
            .run(
                Stream.concat(
                        Stream.of(
                            "systemd-run",
                            "--quiet",
                            "--unit=" + UNIT,
                            "--description=" + description(phase),
                            "--remain-after-exit",
                            "--property=KillMode=process",
                            "--setenv=DEBIAN_FRONTEND=noninteractive",
                            "--setenv=NEEDRESTART_MODE=l",
                            "--"),
                        argv.stream())
                    .toList());
  }

  /** Removes the unit if its program has ended. */
  private void removeUnit() throws IOException, InterruptedException {
    String state = unit().getOrDefault("SubState", "");
    if (state.equals("exited") || state.equals("failed")) {
      var output =
          apt.host()
              .run(List.of("systemctl", state.equals("exited") ? "stop" : "reset-failed", UNIT));
    }
  }
}
