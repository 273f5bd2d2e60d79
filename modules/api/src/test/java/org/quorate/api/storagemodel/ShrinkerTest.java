package org.quorate.api.storagemodel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
  private static final List<Integer> NEEDED = List.of(3, 17, 31);

  /** Fails as soon as all the needed commands have run. */
  private static Sequence.Result run(List<Command> commands) {
    boolean fails = commands.stream().map(Command::index).toList().containsAll(NEEDED);
    Optional<Invariant.Violation> violation =
        Optional.of(new Invariant.Violation(Invariant.DISK_CONTENT, "")).filter(any -> fails);
    return new Sequence.Result(commands, List.of(), List.of(), violation);
  }

  @Test
  void onlyTheCommandsThatMatterRemain() throws Exception {
    List<Command> all =
        IntStream.rangeClosed(0, 31).mapToObj(new Generator(1, false)::command).toList();

    Sequence.Result shortest = Shrinker.shrink(run(all), 60, ShrinkerTest::run);

    assertThat(shortest.commands()).map(Command::index).isEqualTo(NEEDED);
    assertThat(shortest.commands()).allMatch(command -> command.fault() == Fault.NONE);
  }
}
