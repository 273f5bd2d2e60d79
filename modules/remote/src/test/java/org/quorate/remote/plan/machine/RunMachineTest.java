package org.quorate.remote.plan.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RunMachineTest {
  @Test
  void theTableInTheJavadocIsTheMachine() throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("src/main/java/org/quorate/remote/plan/machine/RunMachine.java"))
            .stream()
            .filter(line -> line.matches(" \\* [A-Z_]+ +\\|.*"))
            .map(line -> line.substring(3).replace(" ", ""))
            .toList();

    assertThat(rows)
        .containsExactlyElementsOf(
            Stream.of(RunMachine.Phase.values())
                .map(phase ->
                    phase
                        + Stream.of(RunMachine.Event.values())
                            .map(event -> "|" + RunMachine.next(phase, event))
                            .collect(Collectors.joining()))
                .toList());
  }
}
