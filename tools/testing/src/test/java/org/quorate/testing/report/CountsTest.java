package org.quorate.testing.report;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.testing.SharedData;

/** A run is green only if its reports prove it. */
class CountsTest {
  private static final String PASSED = "<testcase classname='A' name='passes' time='1,200.5'/>";

  @TempDir Path run;
  private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

  private boolean green(String... reports) throws IOException {
    for (int i = 0; i < reports.length; i++) {
      Files.writeString(run.resolve(i + ".xml"), "<testsuite>" + reports[i] + "</testsuite>");
    }
    return Counts.passed(List.of(run), new PrintStream(printed, true, UTF_8));
  }

  private static String test(String detail) {
    return "<testcase classname='B' name='other'>" + detail + "</testcase>";
  }

  @Test
  void testsOfAllReportsAreAddedUpHoweverNested() throws IOException {
    assertThat(green(PASSED, "<testsuite>" + PASSED + PASSED + "</testsuite>")).isTrue();
    assertThat(printed.toString(UTF_8)).endsWith("3 passed, 0 failed, 0 skipped\n");
  }

  @Test
  void aTestMayPrintAnyCharacter() throws IOException {
    String printedByTest = Character.toString(0xFFFE) + Character.toString(0xFFFF);
    assertThat(green(test("<system-out><![CDATA[" + printedByTest + "]]></system-out>"))).isTrue();
  }

  @Test
  void aTestMaySkipWithoutTheSharedDirectory() throws IOException {
    String skipped = "<skipped><![CDATA[Assumption failed: " + SharedData.ABSENT + "]]></skipped>";
    assertThat(green(PASSED, test(skipped))).isTrue();
    assertThat(printed.toString(UTF_8)).endsWith("1 passed, 0 failed, 1 skipped\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<failure message='expected 1'/>",
        "<error/>",
        "<flakyFailure/>",
        "<skipped/>",
        "<skipped message='qemu-img is missing'/>",
        "<cut-off"
      })
  void anythingElseFailsTheRun(String detail) throws IOException {
    assertThat(green(PASSED, test(detail))).isFalse();
    assertThat(printed.toString(UTF_8))
        .contains("FAILED ")
        .endsWith("1 passed, 1 failed, 0 skipped\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "<failure message='[changes] &#10;  a key is gone'>Error</failure>",
        "<failure>[changes]\n  a key is gone\n\tat B.other(B.java:1)</failure>"
      })
  void aFailureShowsAllLinesOfItsMessageInOne(String detail) throws IOException {
    assertThat(green(test(detail))).isFalse();
    assertThat(printed.toString(UTF_8)).startsWith("FAILED B: other: [changes] a key is gone\n");
  }

  @Test
  void anUnexpectedExceptionNamesItsFirstFrameInOurCode() throws IOException {
    String trace = "Failed\n\tat java.util.A.a(A.java:1)\n\tat org.quorate.C.c(C.java:2)\n";
    assertThat(green(test("<error>" + trace + "</error>"))).isFalse();
    assertThat(printed.toString(UTF_8)).startsWith("FAILED B: other: Failed (C.java:2)\n");
  }

  @Test
  void aRunWithoutTestsFails() throws IOException {
    assertThat(green("")).isFalse();
    assertThat(printed.toString(UTF_8)).contains("no test ran");
  }
}
