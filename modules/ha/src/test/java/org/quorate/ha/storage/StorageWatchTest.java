package org.quorate.ha.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.quorate.ha.TransitionTable;
import org.quorate.ha.impairment.StoragePolicy;
import org.quorate.ha.storage.StorageWatch.Command;
import org.quorate.ha.storage.StorageWatch.Impaired;
import org.quorate.model.ServiceId;

/** Tests one guest whose storage goes offline and returns. */
class StorageWatchTest {
  private static final ServiceId SID = new ServiceId("vm", "100");
  private static final String LACK = "cannot reach storage 'filer' (for 5 s)";

  private final TreeSet<String> changes = new TreeSet<>();
  private StorageWatch.Memory memory = StorageWatch.Memory.NOTHING;
  private int second;

  private List<Command> seconds(int count, @Nullable Impaired how, boolean taken) {
    List<Command> all = new ArrayList<>();
    for (int i = 0; i < count; i += 5) {
      second += 5;
      String before = state();
      StorageWatch.Stepped stepped =
          StorageWatch.step(
              memory,
              how == null ? Map.of() : Map.of(SID, how),
              taken ? Set.of(SID) : Set.of(),
              second * 1000L);
      memory = stepped.memory();
      all.addAll(stepped.commands());
      if (!before.equals(state())) {
        changes.add(before + " " + state());
      }
    }
    return all;
  }

  private String state() {
    StorageWatch.Watched guest = memory.guests().get(SID);
    return guest == null ? "served" : guest.state().toString().toLowerCase(Locale.ROOT);
  }

  private static Impaired impaired(StoragePolicy policy, boolean elsewhere) {
    return new Impaired(
        policy, "", LACK, elsewhere ? Optional.empty() : Optional.of("no other node is eligible"));
  }

  @Test
  void anOrderIsWithdrawnWhenItsTargetIsLostAndRepeatedWhenItReturns() {
    Impaired how = impaired(StoragePolicy.RELOCATE, true);
    assertThat(seconds(5, how, false)).singleElement().isInstanceOf(Command.Relocate.class);
    assertThat(seconds(5, how.stays("HA is disarmed"), false))
        .startsWith(new Command.Withdraw(SID));
    assertThat(seconds(600, how.stays("it has local disks"), false))
        .singleElement()
        .asString()
        .contains("because it has local disks");
    assertThat(seconds(5, how, false))
        .containsExactly(new Command.Relocate(SID, "its node " + LACK));
  }

  @Test
  void whatCouldNotBeStoppedIsToldAndTriedAgainLater() {
    Impaired how = impaired(StoragePolicy.RELOCATE, true);
    seconds(5, how, false);
    assertThat(seconds(5, how, true)).containsExactly(new Command.Withdraw(SID));
    assertThat(seconds(300, how, false)).singleElement().isInstanceOf(Command.Tell.class);
    assertThat(seconds(300, how, false)).contains(new Command.Relocate(SID, "its node " + LACK));
  }

  @Test
  void thePolicySaysWhatIsDone() {
    assertThat(seconds(600, impaired(StoragePolicy.WAIT, true), false)).isEmpty();
    seconds(5, null, false);
    assertThat(seconds(600, impaired(StoragePolicy.TELL, true), false))
        .singleElement()
        .isInstanceOf(Command.Tell.class);
    seconds(5, null, false);
    assertThat(seconds(600, impaired(StoragePolicy.RELOCATE, false), false))
        .containsExactly(
            new Command.Tell(
                SID,
                "is running, but its node "
                    + LACK
                    + ": it waits for the storage, because no other node is eligible"));
  }

  @Test
  void theTableIsCompleteAndHoldsNothingThatNeverHappens() {
    Random random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
      StoragePolicy policy = StoragePolicy.values()[random.nextInt(3)];
      seconds(
          5 * (1 + random.nextInt(60)),
          random.nextInt(4) == 0 ? null : impaired(policy, random.nextBoolean()),
          random.nextInt(8) == 0);
    }
    assertThat(changes).isEqualTo(TransitionTable.in("storage/StorageWatch.java"));
  }

  @Test
  void anOrderThatWasNeverTakenDoesNotDelayTheNext() {
    Impaired how = impaired(StoragePolicy.RELOCATE, true);
    seconds(5, how, false);
    assertThat(seconds(5, null, false)).containsExactly(new Command.Withdraw(SID));
    assertThat(seconds(5, how, false)).singleElement().isInstanceOf(Command.Relocate.class);
  }

  @Test
  void aHeldGuestThatStaysIsNotReportedAsRunning() {
    assertThat(seconds(5, impaired(StoragePolicy.TELL, true).asHeld(), false))
        .singleElement()
        .asString()
        .contains("is still held, because its node " + LACK);
  }
}
