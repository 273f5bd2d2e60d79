package org.quorate.metrics.prometheus;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpositionTest {
  private final Exposition page = new Exposition();

  private String text() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    page.writeTo(out);
    return out.toString(StandardCharsets.UTF_8);
  }

  @Test
  void eachFamilyIsWrittenTogetherAndOnlyIfItHasSamples() throws IOException {
    Exposition.Table<String> table = page.table(List.of("ä\"\\\n"), id -> id);
    table.gauge("age", "Age.", _ -> 0.5);
    table.counter("unknown", "Unknown.", _ -> null);
    table.states("lock", "Lock.", List.of("backup", "clone"), _ -> "clone");
    page.gauge("age", "Age.", Double.POSITIVE_INFINITY);
    assertThat(text())
        .isEqualTo(
"""
# HELP age Age.
# TYPE age gauge
age{id="ID"} 0.5
age +Inf
# HELP lock Lock.
# TYPE lock gauge
lock{id="ID",state="backup"} 0
lock{id="ID",state="clone"} 1
"""
                .replace("ID", "ä\\\"\\\\\\n"));
  }

  @Test
  void linesMayExceedTheBuffer() throws IOException {
    List<String> ids = List.of("a".repeat(40_000), "b".repeat(40_000), "c".repeat(100_000), "d");
    page.table(ids, id -> id).gauge("up", "Up.", _ -> 1);
    assertThat(text().lines().skip(2))
        .isEqualTo(ids.stream().map(id -> "up{id=\"" + id + "\"} 1").toList());
  }
}
