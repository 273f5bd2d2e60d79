package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.Message;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;
import org.quorate.update.apt.Apt;
import org.quorate.update.apt.PackageChange;
import org.quorate.update.apt.PackageInstaller;

/** The host lost power during an installation: its systemd unit is gone. */
final class PackageInstallScenario implements CrashScenario {
  @Override
  public OperationKind kind() {
    return PackageInstaller.KIND;
  }

  @Override
  public CrashedNode crashIn(String phase, Path directory) throws Exception {
    Host host = new Host(directory);
    Journal journal = host.restart();
    host.installer.store(
        new PackageInstaller.Staged(
            "run", List.of(new PackageChange("quorate", "1", "2", "")), "", "", Message.EMPTY));
    journal.write(kind().of("run-1").inPhase(phase));
    return host;
  }

  /** A systemd whose units end at once, and a dpkg that knows one package. */
  private static final class Host implements CrashedNode {
    private final Path directory;
    private final List<String> programs = new ArrayList<>();
    private String unit = "SubState=dead\n";
    private PackageInstaller installer;

    Host(Path directory) {
      this.directory = directory;
    }

    private String run(List<String> argv) {
      if (argv.getFirst().equals("systemd-run")) {
        programs.add(argv.get(argv.indexOf("--") + 1));
        unit = "SubState=exited\n" + argv.get(3).replace("--description", "Description");
      } else if (argv.contains("stop")) {
        unit = "SubState=dead\n";
      } else if (argv.getFirst().equals("dpkg-query")) {
        return "Package: quorate\nStatus: install ok %s\nVersion: 2\n"
            .formatted(programs.contains("apt-get") ? "installed" : "half-configured");
      }
      return unit;
    }

    @Override
    public Journal restart() {
      Journal journal = Journal.in(directory);
      installer = new PackageInstaller(new Apt(this::run), journal, directory.resolve("update"));
      return journal;
    }

    @Override
    public void verifyRecovered() throws Exception {
      assertThat(programs).containsExactly("dpkg", "apt-get");
      assertThat(installer.staged().finished()).isEqualTo("run-1");
      assertThat(installer.staged().error().text()).isEmpty();
    }
  }
}
