package org.quorate.fencing.ledger;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.ledger.DeviceCheck.Result;
import org.quorate.fencing.ledger.DeviceCheck.State;

/** When a switch is trusted, and when it is checked again. */
class DeviceCheckTest {
  private static final long NOW = 1_800_000_000_000L;

  @Test
  void theDocumentedTableIsComplete() throws IOException {
    List<List<String>> table =
        Files.readAllLines(Path.of("src/main/java/org/quorate/fencing/ledger/DeviceCheck.java"))
            .stream()
            .filter(line -> line.startsWith(" * | "))
            .map(line -> List.of(line.substring(5).split("[ |]+", 0)))
            .toList();
    assertThat(table).hasSize(State.values().length + 1);
    for (List<String> row : table.subList(1, table.size())) {
      DeviceCheck before = new DeviceCheck(State.valueOf(row.getFirst()), 1, 0, "", "");
      for (Result result : Result.values()) {
        assertThat(before.after(result, NOW, "node2", "").state().name())
            .as("%s after %s", before.state(), result)
            .isEqualTo(row.get(table.getFirst().indexOf(result.name())));
      }
    }
  }

  @Test
  void aSwitchIsCheckedAtOnceThenDailyAndSoonerAfterAFailure() {
    assertThat(DeviceCheck.NEVER.isDue(NOW)).isTrue();
    DeviceCheck check = DeviceCheck.NEVER.after(Result.ON, NOW, "node2", "");
    assertDueAfter(check, 86_400_000);
    assertThat(check.isDue(NOW - 86_400_000)).as("after the clock was set back").isTrue();
    for (long seconds : List.of(15L, 30L, 60L, 120L, 240L, 480L, 900L, 900L)) {
      check = check.after(Result.NO_ANSWER, NOW, "node2", "");
      assertDueAfter(check, seconds * 1000);
    }
    assertDueAfter(check.after(Result.ON, NOW, "node2", ""), 86_400_000);
  }

  private static void assertDueAfter(DeviceCheck check, long ms) {
    assertThat(check.isDue(NOW + ms - 1)).isFalse();
    assertThat(check.isDue(NOW + ms)).isTrue();
  }
}
