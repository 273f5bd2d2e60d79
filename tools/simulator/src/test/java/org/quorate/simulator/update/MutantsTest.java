package org.quorate.simulator.update;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.quorate.update.UpdateCommand;
import org.quorate.update.UpdateFacts;
import org.quorate.update.UpdateMachine;

/** A broken machine violates the invariant that guards what was broken. */
class MutantsTest {
  @Test
  void nooutIsNeverCleared() {
    assertDetected("Restored", without(new UpdateCommand.SetNoout(false)::equals));
  }

  @Test
  void stoppedGuestsAreNeverStarted() {
    assertDetected("NoGuestLeftDown", without(UpdateCommand.Start.class::isInstance));
  }

  @Test
  void obstaclesAreIgnored() {
    assertDetected("NoRebootWithoutRedundancy", believing("obstacles", List.of()));
    assertDetected("NoEvacuationDuringBackup", believing("obstacles", List.of()));
  }

  @Test
  void cephIsIgnored() {
    assertDetected("SuspendedDuringChange", believing("hasCeph", false));
  }

  @Test
  void timeStandsStill() {
    assertDetected("EveryWaitEnds", believing("ageMs", 0L));
  }

  private static Run.Machine without(Predicate<UpdateCommand> dropped) {
    return (run, facts, nowMs) -> {
      UpdateMachine.Result result = UpdateMachine.step(run, facts, nowMs);
      return new UpdateMachine.Result(
          result.run(), result.commands().stream().filter(dropped.negate()).toList());
    };
  }

  private static Run.Machine believing(String question, Object answer) {
    return (run, facts, nowMs) ->
        UpdateMachine.step(
            run,
            (UpdateFacts)
                Proxy.newProxyInstance(
                    UpdateFacts.class.getClassLoader(),
                    new Class<?>[] {UpdateFacts.class},
                    (_, method, arguments) ->
                        method.getName().equals(question)
                            ? answer
                            : method.invoke(facts, arguments)),
            nowMs);
  }

  private static void assertDetected(String invariant, Run.Machine mutant) {
    assertThat(
            LongStream.range(0, 2000)
                .anyMatch(seed ->
                    Run.of(seed, mutant, _ -> {}).violation().orElse("").startsWith(invariant)))
        .as(invariant)
        .isTrue();
  }
}
