package org.quorate.update.apt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.testing.ShellScript.sh;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.operations.journal.Journal;
import org.quorate.testing.Suite;

/** Updates with the real apt, dpkg and systemd, on an empty package database. */
@Tag(Suite.VERDICTS)
@EnabledIfSystemProperty(named = "quorate.test.systemd", matches = ".+")
class AptVerdictTest {
  @TempDir Path dir;

  private final Apt apt = Apt.ofThisHost();

  @BeforeEach
  void noPackages() throws Exception {
    sh(
        dir,
        "rm -rf /etc/apt/{sources.list,sources.list.d/*,apt.conf.d/*} /var/lib/dpkg/triggers/*; : >/var/lib/dpkg/status");
  }

  private String build(String name, int version, String field, String postinst) throws Exception {
    String file = dir.resolve(name + version + ".deb").toString();
    sh(dir, "mkdir -p tree/DEBIAN; install /dev/null tree/DEBIAN/postinst");
    Files.writeString(dir.resolve("tree/DEBIAN/postinst"), "#!/bin/sh\n" + postinst + "\n");
    Files.writeString(
        dir.resolve("tree/DEBIAN/control"),
        "Package: %s\nVersion: %d\nArchitecture: all\nMaintainer: none\nDescription: none\n%s\n"
            .formatted(name, version, field));
    sh(dir, "dpkg-deb --build tree " + file);
    return file;
  }

  @Test
  void anUnreachableRepositoryIsAnError() throws Exception {
    assertThat(apt.refresh()).contains("Reading package lists");
    sh(
        dir,
        "echo 'deb http://127.0.0.1:1/ ./' >/etc/apt/sources.list; echo 'Acquire::Retries 0;' >/etc/apt/apt.conf.d/once");
    assertThatThrownBy(apt::refresh).hasMessageContaining("Connection refused");
  }

  @Test
  void aMissingDependencyIsNamed() {
    assertThatThrownBy(() -> apt.changes(build("sample", 1, "Depends: libabsent", "")))
        .hasMessageContaining("libabsent");
  }

  @Test
  void theSimulationRefusesWhatMustNotBeInstalled() throws Exception {
    sh(dir, "dpkg -i " + build("corosync", 2, "", ""));
    String newer = build("corosync", 3, "", "");
    assertThat(apt.changes(newer)).hasSize(1);
    assertThatThrownBy(() -> apt.changes(build("corosync", 1, "", "")))
        .hasMessageContaining("downgraded");
    assertThatThrownBy(() -> apt.changes(build("sample", 1, "Conflicts: corosync", "")))
        .hasMessageContaining("would remove the package corosync");
    sh(dir, "apt-mark hold corosync");
    assertThatThrownBy(() -> apt.changes(newer)).hasMessageContaining("Held packages");
    sh(dir, "truncate -s 100 " + newer);
    assertThatThrownBy(() -> apt.changes(newer)).hasMessageContaining("corosync3.deb");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anInstallationSucceedsOnlyIfItsScriptDoes(boolean succeeds) throws Exception {
    Journal journal = Journal.in(dir);
    PackageInstaller installer = new PackageInstaller(apt, journal, dir.resolve("staged"));
    List<PackageChange> changes =
        installer.stage("run", build("sample", 1, "", String.valueOf(succeeds)));
    installer.begin("attempt");
    await()
        .until(() -> {
          journal.recoverNow(PackageInstaller.KIND);
          return installer.staged().finished().equals("attempt");
        });
    assertThat(installer.staged().error().text()).matches(succeeds ? "" : "apt-get failed: see .*");
    assertThat(apt.missing(changes)).hasSize(succeeds ? 0 : 1);
  }
}
