package org.quorate.firewall.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.firewall.rules.GuestInterface;
import org.quorate.model.VmId;

class AdmittedPortsTest {
  private static final VmId VM = new VmId(100);
  private static final String MAC = "02:00:00:00:00:01";
  private static final GuestInterface FIRST = new GuestInterface(0, "tap100i0", MAC, List.of());

  @TempDir private Path directory;

  @Test
  void aReleaseThatCannotBeRecordedTakesEffectAndIsRecordedLater() throws IOException {
    Path files = directory.resolve("ports");
    AdmittedPorts ports = new AdmittedPorts(files);
    ports.add(VM, List.of(FIRST, new GuestInterface(1, "tap100i1", MAC, List.of())));
    Path away = Files.move(files, directory.resolve("away"));
    Files.createFile(files);

    ports.remove(VM, port -> port.index() == 1, List.of());
    assertThat(ports.all().get(VM)).containsExactly(FIRST);

    Files.delete(files);
    Files.move(away, files);
    assertThat(ports.all().get(VM)).containsExactly(FIRST);
    assertThat(new AdmittedPorts(files).of(VM)).containsExactly(FIRST);
  }

  @Test
  void aPortFromBeforeTheUpgradeKeepsTheDefaultZone() throws IOException {
    Files.writeString(
        directory.resolve("100"),
        "[{\"index\":0,\"port\":\"tap100i0\",\"mac\":\"" + MAC + "\",\"addresses\":[]}]");
    assertThat(new AdmittedPorts(directory).of(VM)).containsExactly(FIRST);
  }
}
