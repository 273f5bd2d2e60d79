package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.storagemodel.Command.step;
import static org.quorate.api.storagemodel.Operation.BACKUP_AND_PRUNE;
import static org.quorate.api.storagemodel.Operation.CREATE;
import static org.quorate.api.storagemodel.Operation.DESTROY;
import static org.quorate.api.storagemodel.Operation.GRANT;
import static org.quorate.api.storagemodel.Operation.MOVE_DISK;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.quorate.testing.Suite;

/** What the shrinker has left of sequences of {@link AdministratorsModelTest} that once failed. */
@Tag(Suite.STORAGE)
@ExtendWith(Instrumented.class)
class ShrunkSequencesTest {
  private static final Command NEW_GUEST = step(CREATE);
  private static final Command NEW_USER = step(GRANT).with("anna");
  private static final Command NEW_BACKUP = step(BACKUP_AND_PRUNE);

  @Test
  void aDiskSurvivesTheRemovalOfItsCopyThroughAnotherNode() throws Exception {
    Statistics run =
        passes(
            NEW_GUEST,
            step(MOVE_DISK)
                .to(Storage.NAS)
                .with("delete", "FREE_VOLUME")
                .under(Fault.SECOND_ADMINISTRATOR, "node1/start:qemu-img@1"));

    assertThat(run.of("MEANWHILE/FREE_VOLUME", "refused")).isOne();
  }

  @Test
  void aLockTimeoutLeavesNoPermissionToTheNextGuest() throws Exception {
    passes(NEW_GUEST, NEW_USER, step(DESTROY).under(Fault.LOCK_TIMEOUT, "user.cfg"), NEW_GUEST);
  }

  @Test
  void aLockTimeoutKeepsNoNewGuestOutOfItsPool() throws Exception {
    passes(step(CREATE).with("pool").under(Fault.LOCK_TIMEOUT, "user.cfg"));
  }

  @Test
  void aSlowClockAtTheDestructionGivesNoBackupToTheNextGuest() throws Exception {
    passes(
        NEW_GUEST,
        NEW_BACKUP,
        step(DESTROY).under(Fault.WRONG_CLOCK, ""),
        NEW_GUEST,
        NEW_USER,
        NEW_BACKUP);
  }

  @Test
  void aFastClockAtTheCreationHidesNoBackupFromTheGuestsUsers() throws Exception {
    passes(step(CREATE).with("pool", "ahead").under(Fault.WRONG_CLOCK, ""), NEW_BACKUP);
  }

  private static Statistics passes(Command... commands) throws Exception {
    Statistics statistics = new Statistics();
    Settings settings = Settings.of(false, 1, commands.length).withAdministrators();
    Sequence.Result result = Sequence.run(settings, List.of(commands).iterator(), statistics);

    assertThat(result.violation()).as(() -> result.report("the sequence", "this test")).isEmpty();
    assertThat(result.commands()).containsExactly(commands);
    assertThat(commands)
        .filteredOn(command -> command.fault() != Fault.NONE)
        .allMatch(command -> statistics.of(command.fault(), "struck") > 0, "its fault has struck");
    return statistics;
  }
}
