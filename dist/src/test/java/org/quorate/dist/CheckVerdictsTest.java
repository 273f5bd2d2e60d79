package org.quorate.dist;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.dist.SmallCheckout.Ran;
import org.quorate.testing.Suite;

/** What {@code ./check} records, repeats and skips, and how the soak is replayed. */
class CheckVerdictsTest {
  private static final String VERDICTS = "tools/testing/verified.tsv";
  private static final String TESTS = "modules/ha/src/test/java/a/";

  private SmallCheckout checkout;

  /** Each unit notes its name in target/calls, and then runs target/NAME if that exists. */
  @BeforeEach
  void createCheckout(@TempDir Path directory) throws Exception {
    checkout = new SmallCheckout(directory);
    checkout.suites(
        """
        ha all soak host failover modules/ha
        sites all - host pages docs/sites.md
        power - soak host repeats
        """,
        """
        called() { echo "$1${seed:+ $seed $soak}" >>target/calls; [ ! -e "target/$1" ] || . "target/$1"; }
        junit() {
          for name in $(xargs basename -s .java <<<"$selected"); do
            called "$name" && failure='' || failure='<failure/>'
            echo "<testsuite><testcase name='one'>$failure</testcase></testsuite>" >"$reports/TEST-a.$name.xml"
          done
        }
        suite_ha() { classes '' "$(tagged_sources ha)" junit; }
        suite_sites() { script page called page bin/test-sites; }
        suite_power() { script power called power; }
        """);
    checkout.program("test-sites", "");
    checkout.write(TESTS + "FailoverTest.java", "@" + "Tag(Suite.HA)");
    checkout.write(TESTS + "FenceTest.java", "@" + "Tag(Suite.HA)");
    checkout.commit();
  }

  private List<String> runsOf(String options, int code) throws Exception {
    Path calls = checkout.write("target/calls", "");
    Ran ran = checkout.run("./check " + options);
    assertThat(ran.code()).as(ran.output()).isEqualTo(code);
    return Files.readAllLines(calls);
  }

  private Ran status() throws Exception {
    return checkout.run("./check --status");
  }

  @Test
  void aFailureIsRecordedAndRepeatedFirst() throws Exception {
    Path failure = checkout.write("target/FenceTest", "false");
    assertThat(runsOf("--suite ha", 1)).containsExactly("FailoverTest", "FenceTest");
    assertThat(status().output())
        .contains("FAILED ha: a.FenceTest (commit ")
        .endsWith("1 current, 0 outdated, 1 failed, 1 missing\n");
    Files.delete(failure);
    checkout.write(TESTS + "FailoverTest.java", " changed", APPEND);
    checkout.commit();

    assertThat(runsOf("--all", 0)).containsExactly("FenceTest", "page", "FailoverTest");

    assertThat(status()).isEqualTo(new Ran(0, "3 current, 0 outdated, 0 failed, 0 missing\n"));
    assertThat(runsOf("--all", 0)).isEmpty();
    assertThat(runsOf("--all --suite power", 0)).containsExactly("power");
    assertThat(Files.readString(checkout.tree.resolve(VERDICTS)))
        .containsPattern("\nha\ta.FailoverTest\tpassed\t2\t\\p{XDigit}{12}\t\\p{XDigit}{9}\t")
        .contains("\nha\ta.FenceTest\tpassed\t1\t");
  }

  @Test
  void aClassThatEndsItsJvmHasFailedAndTheOthersRunAlone() throws Exception {
    checkout.write("target/FailoverTest", "exit 0");

    assertThat(runsOf("--suite ha", 1))
        .containsExactly("FailoverTest", "FailoverTest", "FenceTest");

    assertThat(status().output()).contains("FAILED ha: a.FailoverTest").contains("1 current");
  }

  @Test
  void theFirstReportOfAClassWithNestedOnesIsNotItsVerdict() throws Exception {
    checkout.write(TESTS + "FenceTest.java", " @" + "Nested", APPEND);
    checkout.commit();
    checkout.write(
        "target/FenceTest",
        """
        echo "<testsuite><testcase name='one'/></testsuite>" >"$reports/TEST-a.FenceTest.xml"
        sleep 1
        false
        """);

    runsOf("--suite ha", 1);

    assertThat(status().output()).contains("FAILED ha: a.FenceTest");
  }

  @Test
  void onlyACommittedTreeWithTheFixedSeedGetsVerdicts() throws Exception {
    runsOf("--suite sites --seed 7", 0);
    checkout.write("target/page", "echo changed >>bin/test-sites");
    assertThat(checkout.run("./check --suite sites").output())
        .contains("bin/test-sites differs from commit");
    runsOf("--suite ha", 0);

    assertThat(checkout.tree.resolve(VERDICTS)).doesNotExist();
  }

  @Test
  void aBudgetLeavesOutWhatWouldNotEndInTime() throws Exception {
    assertThat(runsOf("--all --budget 2", 0)).containsExactly("FailoverTest", "FenceTest");

    Ran rest = checkout.run("./check --all --budget 2");

    assertThat(rest.output()).contains("did not fit into the budget, the first being sites: page");
    assertThat(rest.code()).isEqualTo(4);
    assertThat(status().code()).isOne();
  }

  @Test
  @Tag(Suite.SLOW)
  void aUnitThatOverrunsTheBudgetIsEndedWithoutAVerdict() throws Exception {
    runsOf("--all", 0);
    String before = Files.readString(checkout.tree.resolve(VERDICTS));
    checkout.write("target/page", "sleep 600");

    assertThat(runsOf("--suite sites --budget 1", 4)).containsExactly("page");

    assertThat(checkout.tree.resolve(VERDICTS)).hasContent(before);
  }

  @Test
  void aDamagedLineIsNoVerdictAndSpoilsNoOther() throws Exception {
    runsOf("--all", 0);
    String text = Files.readString(checkout.tree.resolve(VERDICTS));
    checkout.write(VERDICTS, text.replace("page\tpassed", "page\tfine").replace("\n", "\r\n"));

    assertThat(status().output())
        .contains("line 5 of", "2 current, 0 outdated, 0 failed, 1 missing");
  }

  @Test
  void theVerdictsOfABareSystemAreTakenOver() throws Exception {
    checkout.program(
        "in-bare-debian",
        """
        git clone -q . target/copy && cd target/copy && "${@:2}"
        cp -r target/check "../bare-$1"
        """);
    checkout.commit();

    runsOf("--bare 13 --suite sites", 0);

    assertThat(status().output()).endsWith("1 current, 0 outdated, 0 failed, 2 missing\n");
  }

  @Test
  void theSoakPrintsTheCommandThatReplaysAFailedRound() throws Exception {
    checkout.write("target/power", "false");
    Path calls = checkout.write("target/calls", "");
    Ran soak = checkout.run("./check --soak 0");
    assertThat(soak.code()).isOne();
    List<String> rounds = Files.readAllLines(calls);
    assertThat(rounds).hasSize(3).allMatch(round -> round.matches("\\w+ \\d+ yes"));

    String prefix = "To replay a failed round: ./check ";
    List<String> replays = soak.output().lines().filter(line -> line.startsWith(prefix)).toList();
    assertThat(replays).hasSize(1);
    assertThat(runsOf(replays.getFirst().substring(prefix.length()), 1))
        .isEqualTo(rounds.stream().filter(round -> round.startsWith("power")).toList());
    assertThat(runsOf("--soak 0", 1)).as("fresh seeds").doesNotContainAnyElementsOf(rounds);
    assertThat(checkout.tree.resolve(VERDICTS)).doesNotExist();
  }
}
