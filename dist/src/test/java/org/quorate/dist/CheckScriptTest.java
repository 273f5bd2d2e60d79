package org.quorate.dist;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.dist.SmallCheckout.Ran;

/** The gate's stages, the selection of suites, and the options of {@code ./check}. */
class CheckScriptTest {
  private SmallCheckout checkout;

  @BeforeEach
  void createCheckout(@TempDir Path directory) throws Exception {
    checkout = new SmallCheckout(directory);
  }

  @Test
  void aGateWhoseStagesPassIsGreenAndPrintsOneLineForEach() throws Exception {
    checkout.copy("bin/run-check-tool");
    checkout.copy("tools/testing/src/main/java");
    checkout.program("check-scripts", "echo chatter");
    Ran ran = checkout.run("./check --fast");
    assertThat(ran.output()).doesNotContain("chatter").endsWith("7 passed, 0 failed, 0 skipped\n");
    assertThat(ran.output().lines()).filteredOn(line -> line.startsWith("  ok ")).hasSize(7);
    assertThat(checkout.tree.resolve("target/check/fast/shellcheck/output.log"))
        .hasContent("chatter");
    assertThat(ran.code()).isZero();
  }

  @Test
  void aFailedStageShowsItsLastLinesAndHidesNoLaterOne() throws Exception {
    checkout.program("check-scripts", "seq 1000; exit 3");
    Ran ran = checkout.run("./check --fast");
    assertThat(ran.output())
        .contains("| 1000\n", "see target/check/fast/shellcheck/output.log")
        .doesNotContain("| 900\n")
        .contains("FAILED stage: shellcheck: exit code 3")
        .endsWith("6 passed, 1 failed, 0 skipped\n");
    assertThat(ran.code()).isOne();
  }

  @Test
  void withoutItsPackagesARunEndsAndFails() throws Exception {
    checkout.program("install-packages", "exit 1");
    Ran ran = checkout.run("./check --fast");
    assertThat(ran.output())
        .contains("the remaining stages did not run")
        .doesNotContain("shellcheck");
    assertThat(ran.code()).isOne();
  }

  @Test
  void stagesThatWereKilledInTheBackgroundFailTheRun() throws Exception {
    checkout.program("check-console", "kill -KILL $(cut -d ' ' -f 4 /proc/$PPID/stat)");
    Ran ran = checkout.run("./check --fast");
    assertThat(ran.output()).contains("the remaining stages did not run: exit code 137");
    assertThat(ran.code()).isOne();
  }

  @Test
  void aSecondRunInTheSameCheckoutIsRefused() throws Exception {
    checkout.program("check-scripts", "[ -n \"$NESTED\" ] || NESTED=1 ./check --fast");
    Ran ran = checkout.run("./check --fast");
    assertThat(ran.output())
        .contains("another ./check is running in this checkout")
        .contains("FAILED stage: shellcheck: exit code 2");
  }

  @Test
  void aClassThatDidNotRunFailsTheGate() throws Exception {
    checkout.write("modules/model/src/test/java/a/TwoTest.java", "class TwoTest {}");
    Ran ran = checkout.run("./check --fast");
    assertThat(ran.output()).contains("did not run: modules/model/src/test/java/a/TwoTest.java");
    assertThat(ran.code()).isOne();
  }

  @Test
  void changesSelectTheSuitesThatCoverThem() throws Exception {
    checkout.suites(
        """
        cluster all - lab joining api:.
        moves all - lab disks guest:disk
        console all - host pages modules/web
        power - soak lab repeats modules/web
        """,
        """
        suite_cluster() { script one true; }
        suite_moves() { classes '' "$(tagged_sources disk-moves)" true; }
        suite_console() { script one true; }
        suite_power() { script one true; }
        """);
    checkout.write("modules/ha/src/test/java/a/Moves.java", "@" + "Tag(Suite.DISK_MOVES) Fixture");
    checkout.commit();
    checkout.write("LICENSE", "");
    assertThat(checkout.run("./check --changed").output())
        .startsWith("No suite covers the changes");
    checkout.write("modules/web/src/new.ts", "");
    checkout.write("modules/api/src/main/java/org/quorate/api/below/Other.java", "");
    assertThat(selected()).containsExactly("console");
    checkout.git("switch -c topic", "add .", "commit -m next");
    assertThat(selected()).as("what the branch has committed").containsExactly("console");
    checkout.write("modules/ha/src/test/java/a/Fixture.java", "");
    assertThat(selected()).containsExactly("moves", "console");
    checkout.write("modules/api/src/main/java/org/quorate/api/Top.java", "");
    assertThat(selected()).containsExactly("cluster", "moves", "console");
  }

  @Test
  void theGateLintsTheChangedFilesAndTheMergeTierAllOfThem() throws Exception {
    checkout.suites(
        """
        slow all - compute slow
        smoke.lab - - lab smoke
        """,
        """
        suite_slow() { script "a slow test" true; }
        suite_smoke_lab() { script "a scenario" true; }
        """);
    checkout.write("tools/testing/check/gate.bash", "\ngate_lab() { :; }", APPEND);
    checkout.program("build-product", "mkdir -p dist/target; echo \"$@\" >>target/builds");
    checkout.write("pom.xml", "");
    checkout.commit();
    checkout.write("modules/model/src/main/java/a/Committed.java", "");
    checkout.commit();
    checkout.write("modules/model/src/main/java/a/Edited.java", "");

    Ran gate = checkout.run("./check");
    checkout.commit();
    Ran merge = checkout.run("./check --merge");

    assertThat(gate.output()).contains("of a budget of 15 min").doesNotContain("a slow test");
    assertThat(merge.output()).contains("of a budget of 50 min", "a slow test", "a scenario");
    List<String> builds = Files.readAllLines(checkout.tree.resolve("target/builds"));
    String option = "--lint -Dlint.excluded=";
    assertThat(builds).hasSize(2).endsWith(option + "none");
    String excluded = builds.getFirst().substring(option.length());
    assertThat(List.of("Committed", "Edited", "Commit", "EditedTest", "NotEdited", "Other"))
        .filteredOn(name -> !("/src/a/" + name + ".java").matches(excluded))
        .containsExactly("Committed", "Edited");
    assertThat(checkout.tree.resolve("tools/testing/verified.tsv")).doesNotExist();
  }

  private List<String> selected() throws Exception {
    return checkout.run("./check --changed --list --names").output().lines().toList();
  }

  @Test
  void aBareSystemGetsTheOtherOptions() throws Exception {
    checkout.program("in-bare-debian", "echo \"$@\"; exit 3");
    assertThat(checkout.run("./check --suite ha ceph --bare 12 --seed 7"))
        .isEqualTo(new Ran(3, "12 ./check --suite ha ceph --seed 7\n"));
  }

  @ParameterizedTest
  @CsvSource({
    "--suite, --suite needs a name",
    "--suite ha nope, unknown suite 'nope'",
    "--changed nope, is not a git revision",
    "--seed x, --seed needs one number",
    "--fast ha, unexpected 'ha'",
    "--bare 11, --bare needs a Debian release",
    "--soak, --soak needs a number of minutes",
    "--soak 5 --suite beside, has no repetitions",
    "--all --budget 0, --budget needs a number of minutes",
    "--budget 5, --budget needs --all",
    "--status --all, --status takes no other option",
    "--names, --names needs --list",
    "ha, unknown option 'ha'"
  })
  void wrongUsageRunsNothing(String options, String message) throws Exception {
    Ran ran = checkout.run("./check " + options);
    assertThat(ran.output()).contains(message).hasLineCount(1);
    assertThat(ran.code()).isEqualTo(2);
  }
}
