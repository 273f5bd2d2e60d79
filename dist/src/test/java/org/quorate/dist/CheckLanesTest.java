package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.dist.SmallCheckout.Ran;

/** Suites without a lab run beside the labs. */
class CheckLanesTest {
  private SmallCheckout checkout;

  /** Each suite has two stages, and runs target/NAME in the second. */
  @BeforeEach
  void createCheckout(@TempDir Path directory) throws Exception {
    checkout = new SmallCheckout(directory);
    checkout.write(
        "tools/testing/check/suites.tsv",
        """
        disks.lab\t1\t-\tlab\tin a lab
        disks.host\t1\t-\thost\ton one host
        servers\t1\t-\talone\tneeds both cores
        seeds\t1\t-\tmachine\tcomputes
        """);
    checkout.write("tools/testing/check/gate.bash", "run_gate() { stage gate true; }");
    checkout.write(
        "tools/testing/check/suites.bash",
        """
        await() { timeout 80 sh -c "until $1; do sleep 0.05; done"; }
        run() { nice >"target/$1.nice"; [ ! -e "target/$1" ] || . "target/$1"; }
        stages() { stage "$1 begins" true; stage "$1 ends" run "$1"; }
        suite_disks_lab() { stages lab; }
        suite_disks_host() { stages host; }
        suite_servers() { stage servers test -e target/check/seeds/seconds -a -e target/check/disks.host/seconds; }
        suite_seeds() { stages machine; }
        """);
    checkout.countWithoutJvm();
  }

  private int niceness(String lane) throws Exception {
    return Integer.parseInt(
        Files.readString(checkout.tree.resolve("target/" + lane + ".nice")).strip());
  }

  @Test
  void theLanesRunAtOnceAndEachSuitesLinesStayTogether() throws Exception {
    for (String lane : new String[] {"lab", "host", "machine"}) {
      checkout.write(
          "target/" + lane, "await 'ls target/lab.nice target/host.nice target/machine.nice'");
    }
    Ran ran = checkout.run("./check --all");
    assertThat(ran.code()).as(ran.output()).isZero();
    assertThat(ran.output())
        .containsPattern("\ndisks.lab\n.*lab begins\n.*lab ends\n")
        .containsPattern("\ndisks.host\n.*host begins\n.*host ends\n")
        .containsPattern("\nseeds\n.*machine begins\n.*machine ends\n")
        .endsWith("8 reports\n");
    assertThat(niceness("host")).isEqualTo(Math.min(19, niceness("lab") + 10));
    assertThat(niceness("machine")).isEqualTo(niceness("host"));
    assertThat(checkout.run("./check --all").output().lines())
        .filteredOn(line -> line.contains("passed with the same inputs"))
        .hasSize(5);
  }

  @Test
  void aSuitesNameSelectsItsPartsAndAFailureInTheBackgroundFailsTheRun() throws Exception {
    checkout.write("target/host", "false");
    Ran ran = checkout.run("./check --suite disks");
    assertThat(ran.output()).containsPattern("FAILED .*host ends").endsWith("4 reports\n");
    assertThat(ran.code()).isOne();
  }

  @Test
  void aKilledLaneFailsTheRun() throws Exception {
    checkout.write(
        "tools/testing/check/suites.bash",
        """
        suite_disks_lab() { stage lab true; }
        suite_disks_host() { stage host true; read -r _ _ _ lane _ </proc/$BASHPID/stat; kill -KILL $lane; }
        """);
    Ran ran = checkout.run("./check --suite disks");
    assertThat(ran.code()).as(ran.output()).isOne();
  }

  @Test
  void anInterruptionEndsAllLanes() throws Exception {
    checkout.write("target/lab", "await 'ls target/host.nice target/machine.nice'; kill -INT 0");
    checkout.write("target/host", "sleep 80; touch target/continued");
    checkout.write("target/machine", "sleep 80; touch target/continued");
    assertThat(checkout.run("./check --all").code()).isEqualTo(130);
    assertThat(checkout.run("flock target/check.lock true").code()).isZero();
    assertThat(checkout.tree.resolve("target/continued")).doesNotExist();
  }
}
