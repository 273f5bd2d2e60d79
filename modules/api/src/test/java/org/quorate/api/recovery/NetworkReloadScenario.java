package org.quorate.api.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import org.quorate.host.network.NetworkFiles;
import org.quorate.host.network.NetworkReload;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.OperationKind;

/** The daemon dies while it loads a network configuration with which the node has no quorum. */
final class NetworkReloadScenario implements CrashScenario {
  @Override
  public OperationKind kind() {
    return NetworkReload.KIND;
  }

  @Override
  public CrashedNode crashIn(String phase, Path directory) throws Exception {
    Journal crashing = Journal.in(directory);
    TrackedCrash crash = new TrackedCrash(crashing, kind());
    Path file = Files.createDirectories(directory.resolve("etc/network")).resolve("interfaces");
    String before = "iface eno1 inet dhcp\n";
    String staged = "iface eno1 inet manual\n";
    Files.writeString(file, before);
    Files.writeString(file.resolveSibling("interfaces.new"), staged);
    crash.run(() -> reload(directory, crashing).run(crash.atLine("ifreload"), text -> text));
    assertThat(file).hasContent(staged);
    return new CrashedNode() {
      @Override
      public Journal restart() {
        Journal journal = Journal.in(directory);
        reload(directory, journal).registerRecovery();
        return journal;
      }

      @Override
      public void verifyRecovered() throws IOException {
        assertThat(Files.readString(file)).isEqualTo(before);
        assertThat(file.resolveSibling("interfaces.new")).hasContent(staged);
        assertThat(file.resolveSibling("interfaces.before")).doesNotExist();
      }
    };
  }

  private static NetworkReload reload(Path root, Journal journal) {
    return new NetworkReload(
        root, new NetworkFiles(root), argv -> "", Set::of, Duration.ZERO, log -> {}, journal);
  }
}
