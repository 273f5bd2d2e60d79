package org.quorate.lab.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.lab.plan.LabPaths;
import org.quorate.testing.Checkout;
import org.quorate.testing.Suite;

/** Short versions of the runs of {@code ./lab nemesis}. */
@Tag(Suite.CLUSTERFS)
@SuppressWarnings("SystemOut") // what happened belongs into the test's output
class NemesisTest {
  private static final Path HOME = Checkout.ROOT;
  private static final Path PRODUCT = new LabPaths(HOME, HOME.resolve(".lab")).product();
  private static final long SEED = 20_261_121;

  @BeforeAll
  static void built() {
    assertThat(PRODUCT.resolve("classpath")).as("the product, built by 'mvn package'").exists();
  }

  private static void kept(Outcome outcome) {
    System.out.println(outcome.verdict().text());
    assertThat(outcome.verdict().violations())
        .as("seed %d, history in %s", SEED, outcome.history())
        .isEmpty();
    assertThat(outcome.done()).as("acknowledged operations").isGreaterThan(100);
  }

  @Test
  void threeNodesKeepTheirPromisesWhileTheyAreHurt() throws Exception {
    List<String> progress = new ArrayList<>();
    Consumer<String> recorded = progress::add;
    Outcome outcome =
        new NemesisRun(PRODUCT, recorded.andThen(System.out::println))
            .run(3, Duration.ofSeconds(30), SEED, Path.of("target", "nemesis.history"));
    kept(outcome);
    assertThat(outcome.faults()).as("faults that took effect").isPositive();
    assertThat(progress).noneMatch(line -> line.startsWith(NemesisRun.MISSED));
  }

  @Test
  void aDaemonKilledTwentyTimesComesBackWithEverythingAcknowledged() throws Exception {
    Outcome outcome =
        new KillRun(PRODUCT, System.out::println)
            .run(1, 20, SEED, Path.of("target", "kills.history"));
    kept(outcome);
    assertThat(outcome.faults()).as("kills of a running daemon").isEqualTo(20);
  }
}
