package org.quorate.vm.diskmove;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.testing.property.Size;
import org.quorate.vm.diskmove.Switchover.Outcome;

/** A guest writes while its disk is moved, daemons die, quorum is lost, and the mirror fails. */
class SwitchoverTest {
  enum Fault {
    NONE,
    DAEMON_DIES,
    NO_QUORUM,
    QUORUM,
    /** The other nodes commit the next write, and this node never learns of it. */
    CUT_OFF_WHILE_WRITING,
    MIRROR_BREAKS,
    QEMU_SILENT
  }

  private static final class World {
    final BiFunction<Switchover, Outcome, Switchover> machine;
    Switchover stage = Switchover.FLUSH;
    boolean quorum = true;
    boolean namesCopy;
    boolean seesCopy;
    boolean usesCopy;
    boolean mirrors = true;
    boolean broke;

    /** Whether the copy was flushed since the guest last ran. */
    boolean flushed;

    World(BiFunction<Switchover, Outcome, Switchover> machine) {
      this.machine = machine;
    }

    void step(Fault fault) {
      quorum = fault == Fault.QUORUM || (quorum && fault != Fault.NO_QUORUM);
      seesCopy = quorum ? namesCopy : seesCopy;
      if (fault == Fault.MIRROR_BREAKS && mirrors) {
        mirrors = false;
        broke = true;
      }
      if (stage == Switchover.LATER || (fault == Fault.DAEMON_DIES && !stage.over())) {
        stage = Switchover.takenOver(seesCopy);
        flushed = false;
      }
      if (!stage.over()) {
        stage = machine.apply(stage, work(fault));
      }
      boolean repairing = broke && stage != Switchover.MOVED && stage != Switchover.STAYED;
      assertThat(mirrors || namesCopy == usesCopy || repairing)
          .as("the named volume has every block")
          .isTrue();
    }

    private Outcome work(Fault fault) {
      if (stage == Switchover.NAME || stage == Switchover.RESTORE) {
        assertThat(flushed || stage != Switchover.NAME).as("a named copy is durable").isTrue();
        namesCopy = quorum ? stage == Switchover.NAME : namesCopy;
        quorum &= fault != Fault.CUT_OFF_WHILE_WRITING;
        seesCopy = quorum ? namesCopy : seesCopy;
        return quorum ? Outcome.DONE : Outcome.UNKNOWN;
      }
      if (fault == Fault.QEMU_SILENT) {
        return Outcome.UNKNOWN;
      }
      if (stage == Switchover.FLUSH) {
        flushed = true;
        return Outcome.DONE;
      }
      usesCopy = stage == Switchover.SWITCH && mirrors;
      mirrors = false;
      return usesCopy || stage == Switchover.GIVE_UP ? Outcome.DONE : Outcome.FAILED;
    }

    void live(List<Fault> faults) {
      faults.forEach(this::step);
      Collections.nCopies(5, Fault.QUORUM).forEach(this::step);
      assertThat(stage)
          .as("which volume is freed")
          .isEqualTo(usesCopy ? Switchover.MOVED : Switchover.STAYED);
      assertThat(mirrors).isFalse();
    }
  }

  @Property(tries = 5_000)
  void theVolumeThatStaysHasEveryBlock(@ForAll @Size(max = 12) List<Fault> faults) {
    new World(Switchover::after).live(faults);
  }

  @Test
  void takingAFailedWriteForOneThatWasNotDoneLosesBlocks() {
    World hasty =
        new World((stage, outcome) ->
            outcome == Outcome.UNKNOWN ? Switchover.GIVE_UP : stage.after(outcome));
    assertThatThrownBy(() -> hasty.live(List.of(Fault.NONE, Fault.CUT_OFF_WHILE_WRITING)))
        .hasMessageContaining("every block");
  }

  private static List<List<String>> table(Class<?> machine) throws IOException {
    return Files.readAllLines(
            Path.of("src/main/java", machine.getName().replace('.', '/') + ".java"))
        .stream()
        .filter(line -> line.startsWith(" * |"))
        .skip(1)
        .map(line -> List.of(line.split(" *\\| *")).subList(1, 4))
        .toList();
  }

  @Test
  void theTablesInTheDocumentsAreTheMachines() throws IOException {
    assertThat(table(Switchover.class))
        .hasSize(15)
        .allSatisfy(row ->
            assertThat(Switchover.valueOf(row.get(0)).after(Outcome.valueOf(row.get(1))))
                .hasToString(row.get(2)));
    assertThat(table(OrphanedDiskAction.class))
        .hasSize(5)
        .allSatisfy(row ->
            assertThat(
                    OrphanedDiskAction.left(OrphanedDiskAction.GuestLocation.valueOf(row.get(0))))
                .hasToString(row.get(1)));
  }
}
