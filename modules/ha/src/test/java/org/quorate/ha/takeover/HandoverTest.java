package org.quorate.ha.takeover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** After a failure or power cut at any step, a node has one manager of each kind. */
class HandoverTest {
  private static final Set<String> THEIRS = Set.of(Handover.CRM, Handover.LRM);

  private final Host host = new Host();
  private final List<String> said = new ArrayList<>();
  private final Handover handover = new Handover(host, said::add);

  private static boolean isOfOneKind(Set<String> active) {
    return !active.contains(Handover.QUORATE) || active.size() == 1;
  }

  /** A host's units; after a given number of steps one fails or the power is cut. */
  private static final class Host implements Units {
    private final Set<String> active = new HashSet<>(THEIRS);
    private final Set<String> masked = new HashSet<>();
    private int failsAt = Integer.MAX_VALUE;
    private int steps;

    private static final class PowerCut extends RuntimeException {
      private static final long serialVersionUID = 1L;
    }

    private boolean cut;

    private void step() throws IOException {
      steps++;
      if (steps == failsAt) {
        if (cut) {
          throw new PowerCut();
        }
        throw new IOException("step " + steps + " failed");
      }
      assertThat(isOfOneKind(active))
          .as("Quorate's manager runs beside none of Proxmox VE's")
          .isTrue();
    }

    /** Starts the units whose conditions are met. */
    private void boot() {
      active.clear();
      active.addAll(THEIRS);
      active.removeAll(masked);
      if (masked.containsAll(THEIRS)) {
        active.add(Handover.QUORATE);
      }
    }

    @Override
    public boolean isActive(String unit) {
      return active.contains(unit);
    }

    @Override
    public boolean isMasked(String unit) {
      return masked.contains(unit);
    }

    @Override
    public void stop(String unit) throws IOException {
      step();
      active.remove(unit);
    }

    @Override
    public void start(String unit) throws IOException {
      step();
      active.add(unit);
    }

    @Override
    public void mask(String unit) throws IOException {
      step();
      masked.add(unit);
    }

    @Override
    public void unmask(String unit) throws IOException {
      step();
      masked.remove(unit);
    }
  }

  @Test
  void haGoesThereAndBack() throws Exception {
    assertThat(handover.isOurs()).isFalse();
    assertThat(handover.isTheirs()).isTrue();
    handover.takeOver();
    assertThat(handover.isOurs()).isTrue();
    assertThat(host.active).containsExactly(Handover.QUORATE);
    handover.giveBack();
    assertThat(handover.isOurs()).isFalse();
    assertThat(host.active).containsExactlyInAnyOrderElementsOf(THEIRS);
    assertThat(said).hasSize(6);
  }

  @Test
  void aStepThatFailsLeavesProxmoxVesManagersRunning() {
    for (int step = 1; step <= 5; step++) {
      Host failing = new Host();
      failing.failsAt = step;
      assertThatThrownBy(() -> new Handover(failing, said::add).takeOver())
          .hasMessage("step " + step + " failed");
      assertThat(failing.active).containsExactlyInAnyOrderElementsOf(THEIRS);
      assertThat(failing.masked).isEmpty();
    }
  }

  @Test
  void afterAPowerCutSomebodyLooksAfterTheNodesGuests() throws Exception {
    for (int step = 1; step <= 11; step++) {
      Host cut = new Host();
      cut.cut = true;
      cut.failsAt = step;
      Handover there = new Handover(cut, said::add);
      assertThatThrownBy(
              () -> {
                there.takeOver();
                there.giveBack();
                cut.step();
              })
          .as("step " + step)
          .isInstanceOf(Host.PowerCut.class);
      cut.boot();
      assertThat(cut.active).as("after step " + step).containsAnyOf(Handover.QUORATE, Handover.LRM);
      assertThat(isOfOneKind(cut.active)).as("after step " + step).isTrue();
    }
  }
}
