package org.quorate.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.testing.SharedData;

/** The verdicts on the configurations that people have published, in {@code ../shared}. */
class PublishedVerdictsTest {
  private static List<String> notWorking(String directory, String debian) throws IOException {
    Report report = Preflight.of(".", debian, List.of(), SharedData.path(directory));
    assertThat(report.count(Verdict.WORKS)).isPositive();
    return report.items().stream()
        .filter(item -> item.verdict() != Verdict.WORKS)
        .map(item -> item.id() + " " + item.reasons().getFirst().topic().word())
        .toList();
  }

  @Test
  void debian12LacksTheNewMachineVersions() throws IOException {
    assertThat(notWorking("vm-configs", "12"))
        .containsExactly(
            "110 option",
            "120 machine-version",
            "142 machine-version",
            "146 option",
            "152 machine-version",
            "158 machine-version",
            "162 machine-version");
  }

  @Test
  void debian13LacksTheSmallFirmware() throws IOException {
    assertThat(notWorking("vm-configs", "13"))
        .containsExactly(
            "104 firmware",
            "108 firmware",
            "110 firmware",
            "112 firmware",
            "134 firmware",
            "146 option",
            "148 firmware",
            "150 firmware",
            "154 firmware",
            "164 firmware");
  }

  /** PublishedContainersTest starts them, and compares that with the same forecast. */
  @ParameterizedTest
  @ValueSource(strings = {"12", "13"})
  void onlyTheLockedContainerDoesNotStart(String debian) throws IOException {
    assertThat(notWorking("ct-configs", debian)).containsExactly("224 state");
  }
}
