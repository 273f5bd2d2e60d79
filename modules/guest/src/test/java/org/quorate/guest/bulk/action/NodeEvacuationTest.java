package org.quorate.guest.bulk.action;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.quorate.guest.MigrationVerdict;
import org.quorate.guest.TargetChoice;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

class NodeEvacuationTest {
  private static final MigrationVerdict ALLOWS = MigrationVerdict.refusing(List.of());
  private static final MigrationVerdict REFUSES =
      MigrationVerdict.refusing(List.of(Message.verbatim("no bridge")));
  private static final MigrationVerdict UNCHECKED =
      MigrationVerdict.undecided(Message.verbatim("too old"));
  private static final MigrationVerdict SILENT =
      MigrationVerdict.unanswered(new IOException("timed out"));
  private static final MigrationVerdict BOOTING =
      MigrationVerdict.unanswered(new IOException("Connection refused"));

  private final NodeEvacuation evacuation = new NodeEvacuation(null, Map.of(), null, false);
  private final Map<NodeName, HaControl.ImpairedTarget> impaired = new HashMap<>();

  /** One guest, and the verdicts of node0, node1 and so on. */
  private record Nodes(List<MigrationVerdict> verdicts)
      implements EvacuationDriver, EvacuationDriver.Candidate {
    @Override
    public Collection<NodeName> targets() {
      return IntStream.range(0, verdicts.size()).mapToObj(n -> new NodeName("node" + n)).toList();
    }

    @Override
    public NodeName awaitAny(Collection<NodeName> targets, TargetChoice choice, Progress progress)
        throws IOException {
      for (NodeName target : targets) {
        if (forecast(target).equals(BOOTING)) {
          verdicts.set(List.copyOf(targets()).indexOf(target), ALLOWS);
        }
      }
      return choice.make();
    }

    @Override
    public Candidate candidate(VmId vmid, boolean withLocalDisks) {
      return this;
    }

    @Override
    public MigrationVerdict forecast(NodeName target) {
      return verdicts.get(List.copyOf(targets()).indexOf(target));
    }

    @Override
    public void migrate(NodeName target, Progress progress) {
      throw new AssertionError("choosing a node migrates nothing");
    }
  }

  private String choose(MigrationVerdict... verdicts) throws Exception {
    Nodes nodes = new Nodes(Arrays.asList(verdicts));
    return evacuation.choose(nodes, nodes, impaired, Progress.SILENT).value();
  }

  @Test
  void guestsAreSpreadOverTheNodesThatWereChecked() throws Exception {
    for (String expected : List.of("node1", "node3", "node1")) {
      assertThat(choose(UNCHECKED, ALLOWS, REFUSES, ALLOWS)).isEqualTo(expected);
    }
  }

  @Test
  void anUncheckedNodeIsTheLastResortAndASilentOneIsNone() throws Exception {
    assertThat(choose(SILENT, REFUSES, UNCHECKED)).isEqualTo("node2");
    assertThatThrownBy(() -> choose(SILENT, REFUSES))
        .isInstanceOf(Refused.class)
        .hasMessageContainingAll("timed out", "no bridge");
  }

  @Test
  void aQuarantinedNodeIsTheLastResortAndOneWithoutUplinkIsNone() throws Exception {
    impaired.put(
        new NodeName("node0"),
        new HaControl.ImpairedTarget(Message.verbatim("no uplink"), true, false));
    impaired.put(
        new NodeName("node1"),
        new HaControl.ImpairedTarget(Message.verbatim("quarantined"), false, true));
    assertThat(choose(ALLOWS, ALLOWS, ALLOWS)).isEqualTo("node2");
    assertThat(choose(ALLOWS, ALLOWS, REFUSES)).isEqualTo("node1");
    assertThatThrownBy(() -> choose(ALLOWS)).hasMessageContaining("no uplink");
  }

  @Test
  void aNodeThatHasJustBootedIsAwaitedIfThereIsNoOther() throws Exception {
    assertThat(choose(BOOTING, ALLOWS)).isEqualTo("node1");
    assertThat(choose(SILENT, REFUSES, BOOTING)).isEqualTo("node2");
  }
}
