package org.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.testing.SharedData;

/**
 * The state machines match the original in each recorded scenario, event for event and second for
 * second, and reach the same final state, except for the {@link IntendedDifferences}. The
 * recordings are stored next to the repository; without them this test is skipped.
 */
class RecordedScenariosTest {
  @ParameterizedTest
  @ValueSource(strings = {"scenarios", "scenarios-extra"})
  void everyRecordedScenarioAgrees(String folder) throws IOException {
    Path where = SharedData.path(folder);
    List<String> differing = new ArrayList<>();
    List<Path> files;
    try (Stream<Path> all = Files.list(where)) {
      files = all.filter(file -> file.toString().endsWith(".json")).sorted().toList();
    }
    for (Path file : files) {
      ScenarioFile scenario = ScenarioFile.parse("unnamed", Files.readString(file));
      String name = scenario.scenario().name();
      Agreement agreement = Agreement.of(scenario, ScenarioRun.of(scenario.scenario()));
      boolean asIntended =
          IntendedDifferences.RECORDINGS.contains(name)
              ? IntendedDifferences.explain(name, agreement)
              : agreement.differences().isEmpty();
      if (!asIntended) {
        differing.add(file.getFileName() + ": " + agreement.differences());
      }
    }
    assertThat(files).isNotEmpty();
    assertThat(differing).isEmpty();
  }
}
