package org.quorate.cli.pveversion;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.api.host.ProductVersion;

/** Tests the parts of {@code pveversion} output that scripts parse. */
class VersionTextTest {
  @Test
  void aScriptFindsTheVersionBetweenTheFirstTwoSlashes() {
    String line = VersionText.line("6.12.9-amd64");

    assertThat(line).startsWith("pve-manager/").endsWith(" (running kernel: 6.12.9-amd64)");
    assertThat(line.split("/")[1]).isEqualTo(ProductVersion.VERSION);
  }

  @Test
  void packagesAreNamedAsDebianNamesThemAndOnlyIfTheyAreInstalled() {
    List<String> lines =
        VersionText.all(
            "6.12.9-amd64",
            List.of(
                "qemu-system-x86 installed 1:10.0.2+ds-2",
                "corosync installed 3.1.9-2",
                "ceph-common config-files 18.2.7",
                "lvm2 not-installed "));

    assertThat(lines.getFirst()).startsWith("proxmox-ve: ").endsWith("kernel: 6.12.9-amd64)");
    assertThat(lines.get(1)).startsWith("pve-manager: ").contains("running version: ");
    assertThat(lines.subList(2, lines.size()))
        .containsExactly("corosync: 3.1.9-2", "qemu-system-x86: 1:10.0.2+ds-2");
  }
}
