package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.dist.SmallCheckout.Ran;

/** What {@code ./check --all} repeats and skips, and how the soak is replayed. */
class CheckVerdictsTest {
  private static final String HA_TEST = "modules/ha/src/test/java/a/FailoverTest.java";

  private SmallCheckout checkout;

  /** Each run notes its name in target/calls, and then runs target/NAME if that exists. */
  @BeforeEach
  void createCheckout(@TempDir Path directory) throws Exception {
    checkout = new SmallCheckout(directory);
    checkout.write(
        "tools/testing/check/suites.tsv",
        """
        documents\t1\t-\tlab\tdocuments\tdocs
        ha\t1\t1\tlab\tfailover\tmodules/ha
        sites\t1\t-\tlab\ttypes a page\tdocs/sites.md
        power\t-\t1\tlab\tonly repeats
        """);
    checkout.write(
        "tools/testing/check/gate.bash",
        """
        called() { echo "$1${seed:+ $seed $soak}" >>target/calls; [ ! -e "target/$1" ] || . "target/$1"; }
        run_gate() { stage gate called gate; }
        """);
    checkout.write(
        "tools/testing/check/suites.bash",
        """
        suite_documents() { stage documents called documents; }
        suite_ha() { stage first called ha "$(tagged_sources ha)"; stage second true; }
        suite_sites() { stage sites called sites bin/test-sites; }
        suite_power() { stage power called power; }
        """);
    checkout.countWithoutJvm();
    checkout.program("test-sites", "");
    checkout.write("docs/sites.md", "Type:\n\n    node1# pvecm status\n");
    checkout.write(HA_TEST, "@" + "Tag(Suite.HA)");
  }

  private List<String> runsOf(String options, int code) throws Exception {
    Path calls = checkout.write("target/calls", "");
    Ran ran = checkout.run("./check " + options);
    assertThat(ran.code()).as(ran.output()).isEqualTo(code);
    return Files.readAllLines(calls);
  }

  private List<String> runsAfterChanging(String file, String text) throws Exception {
    checkout.write(file, text);
    return runsOf("--all", 0);
  }

  @Test
  void anInterruptedRunResumesAndCountsWhatItSkips() throws Exception {
    Path interruption = checkout.write("target/ha", "kill -INT 0");
    assertThat(runsOf("--all", 130)).containsExactly("gate", "documents", "ha");
    Files.delete(interruption);
    assertThat(runsOf("--all", 0)).containsExactly("ha", "sites");
    assertThat(checkout.run("./check --all").output())
        .contains("ha: passed with the same inputs")
        .endsWith("5 reports\n");
    assertThat(runsOf("--all --again", 0)).containsExactly("gate", "documents", "ha", "sites");
  }

  /** On a bare system, the first run installs git. */
  @Test
  void aRunThatInstallsGitIsRemembered() throws Exception {
    checkout.program("git", "[ -e target/has-git ] && PATH=${PATH#*:} exec git \"$@\"");
    Path installed = checkout.write("target/has-git", "");
    Files.createSymbolicLink(checkout.tree.resolve("link"), Path.of("check"));
    checkout.git("init");
    Files.delete(installed);
    checkout.write("target/gate", "touch target/has-git");
    assertThat(runsOf("--all", 0)).contains("gate");
    assertThat(runsOf("--all", 0)).isEmpty();
  }

  @Test
  void aKilledRunEndsItsStages() throws Exception {
    checkout.write("target/gate", "kill -KILL $$; sleep 80; echo continued >>target/calls");
    Path calls = checkout.write("target/calls", "");
    checkout.run("./check --all");
    assertThat(checkout.run("flock target/check.lock true").code()).isZero();
    assertThat(calls).hasContent("gate");
  }

  @Test
  void onlyAPassOfUnchangedFilesIsRemembered() throws Exception {
    Path failure = checkout.write("target/ha", "false");
    Path edit = checkout.write("target/sites", "echo changed >bin/test-sites");
    runsOf("--all", 1);
    Files.delete(failure);
    Files.delete(edit);
    checkout.program("test-sites", "");
    assertThat(runsOf("--all", 0)).containsExactly("ha", "sites");

    checkout.write("target/ha", "false");
    assertThat(runsOf("--suite ha", 1)).as("a named suite always runs").containsExactly("ha");
    assertThat(runsOf("--all", 1)).as("its failure outweighs the pass").containsExactly("ha");
  }

  /** The vendor decides whether a cluster mixes Debian releases. */
  @Test
  void anotherVendorsJdkRepeatsEverything() throws Exception {
    String release = "JAVA_VERSION=\"25.0.1\"\nIMPLEMENTOR=";
    checkout.program("find-jdk", "echo $PWD/target");
    runsAfterChanging("target/release", release + "Debian");
    assertThat(runsAfterChanging("target/release", release + "Adoptium"))
        .containsExactly("gate", "documents", "ha", "sites");
  }

  @Test
  void aChangeRepeatsOnlyTheRunsThatReadTheFile() throws Exception {
    checkout.git("init -b main");
    runsOf("--all", 0);
    assertThat(runsAfterChanging("docs/sites.md", "Enter:\n\n    node1# pvecm status\n"))
        .containsExactly("documents");
    assertThat(runsAfterChanging("docs/sites.md", "Enter:\n\n    node1# pvecm nodes\n"))
        .containsExactly("documents", "sites");
    assertThat(runsAfterChanging("bin/test-sites", "changed"))
        .containsExactly("gate", "documents", "sites");
    assertThat(runsAfterChanging("bin/check-scripts", "")).containsExactly("gate", "documents");
    runsAfterChanging("bin/test-sites", "prepare_package; bin/in-user-mode");
    assertThat(runsAfterChanging("dist/src/main/package/control", ""))
        .containsExactly("gate", "documents", "sites");
    assertThat(runsAfterChanging("bin/in-machine", ""))
        .containsExactly("gate", "documents", "sites");
    assertThat(runsAfterChanging(HA_TEST, "@" + "Tag(Suite.HA) OtherTest"))
        .containsExactly("gate", "documents", "ha");
    assertThat(runsAfterChanging("modules/ha/src/test/java/a/OtherTest.java", ""))
        .containsExactly("gate", "documents", "ha");
    assertThat(runsAfterChanging("modules/ha/src/test/java/a/UnrelatedTest.java", ""))
        .containsExactly("gate", "documents");
    assertThat(runsAfterChanging("modules/model/src/main/java/a/Any.java", ""))
        .containsExactly("gate", "documents", "ha", "sites");
  }

  @Test
  void theSoakPrintsTheCommandThatReplaysAFailedRound() throws Exception {
    checkout.write("target/power", "false");
    Path calls = checkout.write("target/calls", "");
    Ran soak = checkout.run("./check --soak 0");
    assertThat(soak.code()).isOne();
    List<String> rounds = Files.readAllLines(calls);
    assertThat(rounds).hasSize(2).allMatch(round -> round.matches("(ha|power) \\d+ yes"));

    String prefix = "To replay a failed round: ./check ";
    List<String> replays = soak.output().lines().filter(line -> line.startsWith(prefix)).toList();
    assertThat(replays).hasSize(1);
    assertThat(runsOf(replays.getFirst().substring(prefix.length()), 1))
        .isEqualTo(rounds.stream().filter(round -> round.startsWith("power")).toList());
    assertThat(runsOf("--soak 0", 1)).as("fresh seeds").doesNotContainAnyElementsOf(rounds);
  }
}
