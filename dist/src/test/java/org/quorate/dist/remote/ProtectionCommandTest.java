package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quorate protection} on a whole daemon. */
class ProtectionCommandTest {
  @Test
  void targetsAreSetShownAndRemovedWithTheirGuest(@TempDir Path directory) throws IOException {
    try (TwoClusters clusters = TwoClusters.unpaired(directory)) {
      Site east = clusters.east();
      east.run("qm create 100 --name web");
      east.run("qm create 101");
      east.run("pveum pool add shop");
      east.run("pveum pool modify shop --vms 101");
      assertThat(east.refusal("quorate protection set 100 --rto soon")).contains("not a duration");
      assertThat(east.refusal("quorate protection set --rto 1m")).contains("a guest or a pool");
      assertThat(east.refusal("quorate protection 102")).contains("does not exist");

      east.run("quorate protection set 100 --rpo 26h --for deletion");
      east.run("quorate protection set --pool shop --rto 30m --for site");

      assertThat(east.run("quorate protection 100"))
          .contains("After a deletion: no backup of it is recorded", "RPO 26 h: MISSED");
      assertThat(east.run("quorate protection").lines().filter(line -> line.contains("MISSED")))
          .hasSize(2);
      assertThat(east.json("quorate protection 101").at("/0/losses/1/target/rto").asInt())
          .isEqualTo(1800);

      east.run("qm destroy 100");
      assertThat(east.run("quorate protection")).startsWith("VMID");
      assertThat(east.run("quorate protection --vmid 101")).startsWith("Guest 101");
      east.run("quorate protection set --pool shop --rto none");
      assertThat(east.etcPve().resolve("protection.cfg")).content().isBlank();
    }
  }
}
