package org.quorate.update.apt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.Refused;

class AptTest {
  private static final String SIMULATION =
      """
      Reading package lists...
      Remv libold1 [1.0-1]
      Inst libc6 [2.36-9] (2.36-9+deb12u4 Debian-Security:12/stable-security [amd64]) []
      Inst linux-image-6.1.0-20-amd64 (6.1.85-1 Debian:12.5/stable [amd64])
      Inst quorate [0.0.1] (1:0.0.2 local-deb [amd64])
      Conf libc6 (2.36-9+deb12u4 Debian-Security:12/stable-security [amd64])
      """;

  @TempDir Path directory;

  @Test
  void anUpgradeInstallsExactlyTheSimulatedVersions() throws Exception {
    List<PackageChange> changes = new Apt(_ -> SIMULATION).changes("");
    assertThat(Apt.arguments(changes, ""))
        .containsExactly(
            "libold1-",
            "libc6=2.36-9+deb12u4",
            "linux-image-6.1.0-20-amd64=6.1.85-1",
            "quorate=1:0.0.2");
    assertThat(changes)
        .extracting(PackageChange::needsReboot)
        .containsExactly(false, true, true, false);
    assertThat(changes.get(1).origin()).isEqualTo("Debian-Security");
  }

  @Test
  void anUpgradeThatRemovesCorosyncIsRefused() {
    assertThatThrownBy(() -> new Apt(_ -> "Remv corosync [3.1.7-1]\n").changes(""))
        .hasMessageContaining("would remove the package corosync");
  }

  @Test
  void repositoriesOfBothFormatsAreListedWithoutPasswordsAndSwitched() throws Exception {
    Path list =
        Files.writeString(
            directory.resolve("sources.list"),
            "# mirrors\ndeb [arch=amd64] https://me:hunter2@example.org/debian bookworm main\n");
    String stanzas =
        "Types: deb\nURIs: http://example.org/a\nSuites: a\n\n# second\nTypes: deb\nURIs: http://example.org/b\nSuites: b\n";
    Path sources =
        Files.writeString(
            Files.createDirectory(directory.resolve("sources.list.d")).resolve("more.sources"),
            stanzas);
    Repositories repositories = new Repositories(directory);
    assertThat(repositories.data(true).toString())
        .contains("example.org/debian", "example.org/b")
        .doesNotContain("hunter2");
    assertThat(repositories.data(false).toString())
        .contains("example.org/**", "bookworm")
        .doesNotContain("hunter2", "example.org/debian", "example.org/b");

    repositories.enable(list.toString(), 0, false, Optional.empty());
    repositories.enable(sources.toString(), 1, false, Optional.empty());
    assertThat(list).content().startsWith("# mirrors\n# deb [arch");
    assertThat(sources).hasContent(stanzas.replace("# second\n", "# second\nEnabled: no\n"));
    repositories.enable(sources.toString(), 1, true, Optional.empty());
    assertThat(sources).hasContent(stanzas);
    assertThatThrownBy(() ->
            repositories.enable(directory.resolve("other").toString(), 0, true, Optional.empty()))
        .isInstanceOf(Refused.class);
  }
}
