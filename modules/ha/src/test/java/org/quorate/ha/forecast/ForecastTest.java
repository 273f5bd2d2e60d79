package org.quorate.ha.forecast;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.ha.situation.Cluster.node;
import static org.quorate.ha.situation.Cluster.nodes;
import static org.quorate.ha.situation.Cluster.vm;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.quorate.ha.situation.Cluster;
import org.quorate.ha.situation.Situation;
import org.quorate.model.Message;
import org.quorate.model.json.JsonData;

/** Tests the forecast of the effects of node failures. */
class ForecastTest {
  @Test
  void theGuestsOfALostNodeRunAgainWithinSecondsOfTheProof() {
    Forecast forecast =
        Forecast.of(
            Cluster.of(3, 16).guest(100, 1, 2).guest(101, 2, 2).guest(102, 2, 2).now(),
            nodes(2),
            ForecastTimings.WATCHING);
    assertThat(forecast.everyHaGuestRuns()).isTrue();
    assertThat(forecast.restarts())
        .extracting(Forecast.Restart::sid)
        .containsExactly(vm(101), vm(102));
    assertThat(forecast.restarts())
        .extracting(Forecast.Restart::to)
        .containsExactly(node(3), node(1));
    assertThat(forecast.endsMs()).isBetween(8_000L, 15_000L);
    assertThat(forecast.moves()).isEmpty();
    assertThat(forecast.stranded()).isEmpty();
  }

  @Test
  void withoutAFenceDeviceTheLocksRunOutFirst() {
    Forecast forecast =
        Forecast.of(
            Cluster.of(3, 16).withoutFenceDevices().guest(100, 2, 2).now(),
            nodes(2),
            ForecastTimings.WATCHING);
    assertThat(forecast.restarts()).hasSize(1);
    assertThat(forecast.endsMs()).isBetween(115_000L, 150_000L);
  }

  @Test
  void aNewMasterCountsFromTheLossUnlessItMayBeAForeignOne() {
    for (Cluster cluster : List.of(Cluster.of(2, 16).witness(), Cluster.of(3, 16))) {
      cluster.withoutFenceDevices().guest(100, 1, 2);
      assertThat(Forecast.of(cluster.now(), nodes(1), ForecastTimings.WATCHING).endsMs())
          .isBetween(115_000L, 145_000L);
      assertThat(Forecast.of(cluster.now(), nodes(1), ForecastTimings.ROUNDS).endsMs())
          .isGreaterThan(170_000L);
    }
  }

  @Test
  void theDetailsHaveTheMemoryOfEachTargetAndTheCauses() {
    Situation now =
        Cluster.of(3, 9).guest(100, 1, 6).guest(101, 2, 6).guest(102, 3, 6).guest(103, 2, 1).now();
    Map<Object, Object> data =
        new HashMap<>(
            (Map<?, ?>)
                Objects.requireNonNull(
                    JsonData.of(
                        new ForecastDetails(now, ForecastTimings.WATCHING)
                            .of(Forecast.of(now, nodes(2), ForecastTimings.WATCHING)))));
    assertThat(data)
        .containsEntry("causes", Map.of("vm:101", Map.of("cause", "placement")))
        .containsEntry("fencing", List.of(Map.of("node", "node2", "device", 1, "seconds", 3.0)));
    assertThat(String.valueOf(data.get("targets")))
        .contains(
            "assigned=" + (7L << 30) + ", added=" + (1L << 30),
            "assigned=" + (6L << 30) + ", added=0");
  }

  @Test
  void aLostMasterIsReplacedFirst() {
    Forecast forecast =
        Forecast.of(Cluster.of(3, 16).guest(100, 1, 2).now(), nodes(1), ForecastTimings.WATCHING);
    assertThat(forecast.everyHaGuestRuns()).isTrue();
    assertThat(forecast.restarts().getFirst().from()).isEqualTo(node(1));
  }

  @Test
  void aGuestThatFitsNowhereIsNamedWithWhatItNeedsAndWhatIsFree() {
    Forecast forecast =
        Forecast.of(
            Cluster.of(3, 9).guest(100, 1, 6).guest(101, 2, 6).guest(102, 3, 6).now(),
            nodes(2),
            ForecastTimings.AT_ONCE);
    assertThat(forecast.everyHaGuestRuns()).isFalse();
    assertThat(forecast.stranded()).hasSize(1);
    assertThat(forecast.stranded().getFirst().why().text())
        .contains("node1: not enough memory: it needs 6.0 GiB, 2.0 GiB are free")
        .contains("node3: not enough memory");
  }

  @Test
  void aGuestThatFitsOnlyOnTheSecondNodeGoesThereAfterItsTries() {
    Forecast forecast =
        Forecast.of(
            Cluster.of(3, 9)
                .guest(100, 1, 6)
                .guest(101, 2, 4)
                .guest(102, 3, 2)
                .guest(103, 3, 2)
                .now(),
            nodes(2),
            ForecastTimings.WATCHING);
    assertThat(forecast.everyHaGuestRuns()).as(forecast.toString()).isTrue();
    assertThat(forecast.restarts().getFirst().to()).isEqualTo(node(3));
    assertThat(forecast.restarts().getFirst().refusals())
        .map(Message::text)
        .containsExactly("node1: not enough memory: it needs 4.0 GiB, 2.0 GiB are free");
    assertThat(forecast.warnings()).singleElement().asString().contains("vm:101 on node1");
  }

  private static final String WEB_AFTER_DB =
      "start-order: web\n\tresources vm:100\n\tafter vm:101\n";

  private static Forecast losing2(Cluster cluster, ForecastTimings pace) {
    return Forecast.of(cluster.now(), nodes(2), pace);
  }

  @Test
  void theStartOrderIsKeptAndTakesItsTime() {
    Cluster cluster =
        Cluster.of(3, 16).guest(100, 2, 2).guest(101, 2, 2).order(WEB_AFTER_DB + "\tready agent\n");
    Forecast forecast = losing2(cluster, ForecastTimings.WATCHING);
    assertThat(forecast.restarts())
        .extracting(Forecast.Restart::sid)
        .containsExactly(vm(101), vm(100));
    Forecast.Restart db = forecast.restarts().getFirst();
    Forecast.Restart web = forecast.restarts().getLast();
    assertThat(web.orderedMs())
        .as(
            "the database answers after %d ms, which is seen within a round",
            ForecastTimings.READY_MS)
        .isBetween(
            db.runsMs() + ForecastTimings.READY_MS,
            db.runsMs() + ForecastTimings.READY_MS + 12_000);
    assertThat(web.waits())
        .containsExactly(new Forecast.Wait("web", new TreeSet<>(Set.of(vm(101))), false));
    assertThat(db.waits()).isEmpty();
    assertThat(ForecastText.of(forecast))
        .contains("         when vm:101 is ready (start order 'web')");
    assertThat(losing2(cluster, ForecastTimings.AT_ONCE).everyHaGuestRuns()).isTrue();
  }

  @Test
  void whatRunsElsewhereIsReadyAlready() {
    Forecast forecast =
        losing2(
            Cluster.of(3, 16)
                .guest(100, 2, 2)
                .guest(101, 1, 2)
                .order(WEB_AFTER_DB + "\tready delay:600\n"),
            ForecastTimings.WATCHING);
    assertThat(forecast.restarts())
        .singleElement()
        .satisfies(web -> {
          assertThat(web.sid()).isEqualTo(vm(100));
          assertThat(web.waits()).isEmpty();
          assertThat(web.runsMs()).isLessThan(15_000);
        });
  }

  @Test
  void whoWaitsForWhatCannotRunStartsWhenItsTimeIsOver() {
    Cluster cluster =
        Cluster.of(3, 16)
            .guest(100, 2, 2)
            .guest(101, 2, 2, "local")
            .order(WEB_AFTER_DB + "\ttimeout 60\n");
    Forecast forecast = losing2(cluster, ForecastTimings.WATCHING);
    assertThat(forecast.stranded()).extracting(Forecast.Stranded::sid).containsExactly(vm(101));
    assertThat(forecast.restarts())
        .singleElement()
        .satisfies(web -> {
          assertThat(web.orderedMs()).isBetween(60_000L, 80_000L);
          assertThat(web.waits().getFirst().inVain()).isTrue();
        });
  }

  @Test
  void whoWaitsForEverForWhatCannotRunIsNamed() {
    Cluster cluster =
        Cluster.of(3, 16)
            .guest(100, 2, 2)
            .guest(101, 2, 2, "local")
            .order(WEB_AFTER_DB + "\ttimeout 0\n");
    for (ForecastTimings pace : List.of(ForecastTimings.WATCHING, ForecastTimings.AT_ONCE)) {
      Forecast forecast = losing2(cluster, pace);
      assertThat(forecast.settled()).isTrue();
      assertThat(forecast.stranded())
          .filteredOn(guest -> guest.sid().equals(vm(100)))
          .extracting(guest -> guest.why().text())
          .containsExactly("it waits for vm:101 to be ready (start order 'web')");
    }
  }

  @Test
  void aProbeSaysFromWhenItsSilenceCounts() {
    Forecast forecast =
        losing2(
            Cluster.of(3, 16).guest(100, 2, 2).probes("probe: vm:100\n\tcheck agent\n\tgrace 60\n"),
            ForecastTimings.WATCHING);
    assertThat(ForecastText.of(forecast))
        .anyMatch(line -> line.matches(" +probed by agent: the grace period ends after 6\\d s"));
  }

  @Test
  void aDiskOnTheLostNodeStaysThere() {
    Forecast forecast =
        Forecast.of(
            Cluster.of(3, 16).guest(100, 2, 1, "local").now(), nodes(2), ForecastTimings.AT_ONCE);
    assertThat(forecast.stranded().getFirst().why().text())
        .contains("its disk scsi0 is on 'local', which only node2 has");
  }

  @Test
  void aStrictRuleThatNamesOnlyTheLostNodeIsTheReason() {
    Forecast forecast =
        Forecast.of(
            Cluster.of(3, 16)
                .guest(100, 2, 1)
                .rules("node-affinity: home\n\tresources vm:100\n\tnodes node2\n\tstrict 1\n")
                .now(),
            nodes(2),
            ForecastTimings.AT_ONCE);
    assertThat(forecast.stranded().getFirst().why().text())
        .contains("no node is eligible")
        .contains("node1 is not allowed by rule 'home'");
  }

  @Test
  void guestsOutsideHaStayDownAndTakeRoomWhereTheyAre() {
    Forecast forecast =
        Forecast.of(
            Cluster.of(3, 9)
                .plain(200, 2, 1, "shared")
                .plain(201, 1, 7, "shared")
                .plain(202, 3, 7, "shared")
                .guest(100, 2, 2)
                .now(),
            nodes(2),
            ForecastTimings.AT_ONCE);
    assertThat(forecast.stranded())
        .extracting(Forecast.Stranded::sid)
        .containsExactly(vm(100), vm(200));
    assertThat(forecast.stranded().getLast().why().text()).contains("'ha-manager add vm:200'");
  }

  @Test
  void withoutQuorumNothingIsStartedAndTheRestStops() {
    Cluster cluster = Cluster.of(4, 16).guest(100, 1, 1).guest(101, 3, 1);
    Forecast half = Forecast.of(cluster.now(), nodes(3, 4), ForecastTimings.AT_ONCE);
    assertThat(half.quorate()).isFalse();
    assertThat(half.votes()).isEqualTo(2);
    assertThat(half.quorum()).isEqualTo(3);
    assertThat(half.stranded()).hasSize(2);
    Forecast witnessed = Forecast.of(cluster.witness().now(), nodes(3, 4), ForecastTimings.AT_ONCE);
    assertThat(witnessed.everyHaGuestRuns()).isTrue();
  }

  @Test
  void aHundredGuestsStartFourAtATimeOnEachNode() {
    Forecast forecast =
        Forecast.of(Cluster.of(4, 256).guests(120, 4, 1).now(), nodes(4), ForecastTimings.WATCHING);
    assertThat(forecast.restarts()).hasSize(30);
    assertThat(forecast.everyHaGuestRuns()).isTrue();
    assertThat(forecast.endsMs()).isBetween(18_000L, 60_000L);
    assertThat(forecast.restarts())
        .isSortedAccordingTo(java.util.Comparator.comparingLong(Forecast.Restart::orderedMs));
  }
}
