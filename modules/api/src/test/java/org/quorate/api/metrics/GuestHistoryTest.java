package org.quorate.api.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.NodeForwarder;
import org.quorate.metrics.query.GuestHistory;
import org.quorate.metrics.rrd.Timeframe;
import org.quorate.metrics.store.MetricRow;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.json.JsonData;
import org.quorate.tree.FormerGuests;

/** A guest that ran on several nodes has one history. */
class GuestHistoryTest {
  private static final long NOW = 1_800_000_000L;
  private static final VmId GUEST = new VmId(100);
  private static final List<NodeName> OTHERS = List.of(new NodeName("old"), new NodeName("dead"));

  @TempDir private Path directory;
  private MetricStore history;

  @BeforeEach
  void runsHereSinceAMinute() {
    history = MetricStore.open(directory, Set::of, () -> Instant.ofEpochSecond(NOW));
    history.guest(GuestType.VM, GUEST, Map.of("cpu", 0.25));
  }

  @AfterEach
  void end() {
    history.close();
  }

  /** The old node reports half a CPU for any time, along with invalid values. */
  private static final NodeForwarder NODES =
      (node, request) -> {
        if (node.value().equals("dead")) {
          throw ApiException.failed(Message.verbatim("no route to host"));
        }
        assertThat(request.path()).isEqualTo("/nodes/old/qemu/100/quorate/rrddata");
        assertThat(request.parameters()).containsEntry("timeframe", "hour");
        return List.of(
            Map.of("time", NOW, "cpu", 0.5),
            Map.of("time", NOW - 60, "cpu", 0.5, "mem", "much", "note", 1),
            Map.of("time", NOW - 600, "cpu", 0.5),
            Map.of("time", NOW - 9000, "cpu", 0.5),
            "nonsense");
      };

  private List<MetricRow> known(String meta) throws IOException {
    return known((vmid, option) -> meta);
  }

  private List<MetricRow> known(GuestHistory.Options options) throws IOException {
    return new GuestHistory(history, options, new RemoteMetrics(() -> OTHERS, NODES))
        .everywhere(GUEST, Timeframe.HOUR, false).stream()
            .filter(row -> !row.values().isEmpty())
            .toList();
  }

  @Test
  void theOtherNodesFillTheGaps() throws IOException {
    assertThat(known(""))
        .map(JsonData::of)
        .containsExactly(
            Map.of("time", NOW - 600, "cpu", 0.5),
            Map.of("time", NOW - 60, "cpu", 0.5),
            Map.of("time", NOW, "cpu", 0.25f));
  }

  @Test
  void whoHadTheNumberBeforeIsNotShown() throws IOException {
    assertThat(known("creation-qemu=10.0.7,ctime=" + (NOW - 90)))
        .extracting(MetricRow::time)
        .containsExactly(NOW - 60, NOW);
  }

  @Test
  void aDestroyedGuestIsNotShownAlthoughItsSuccessorHasNoCreationTime() throws IOException {
    GuestHistory.Options successor =
        new GuestHistory.Options() {
          @Override
          public String of(VmId vmid, String option) {
            return "";
          }

          @Override
          public FormerGuests former(VmId vmid) {
            return FormerGuests.NONE.ended(0, NOW - 90);
          }
        };
    assertThat(known(successor)).extracting(MetricRow::time).containsExactly(NOW - 60, NOW);
  }

  @Test
  void aGuestThatIsNotThereIsRefused() {
    GuestHistory.Options none =
        (vmid, option) -> {
          throw new IOException("VM " + vmid + " does not exist");
        };
    assertThatThrownBy(() ->
            new GuestHistory(history, none, new RemoteMetrics(() -> OTHERS, NODES))
                .everywhere(GUEST, Timeframe.HOUR, false))
        .hasMessage("VM 100 does not exist");
  }
}
