package org.quorate.firewall.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.linux.process.Program;
import org.quorate.testing.Suite;

/** Runs each {@link KernelScenario} in a JVM with network, mount and PID namespaces of its own. */
@Tag(Suite.FIREWALL)
class KernelRulesetTest {
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "EVERY_HELPER_LOADS") // see DebianKernelTest
  @Tag(Suite.SMOKE)
  void onTheRealKernel(KernelScenario scenario) throws Exception {
    Program.Result result =
        Program.of(
                List.of(
                    "unshare",
                    "--net",
                    "--mount-proc",
                    "--pid",
                    "--kill-child",
                    System.getProperty("java.home") + "/bin/java",
                    "--enable-native-access=ALL-UNNAMED",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-cp",
                    System.getProperty("java.class.path"),
                    KernelScenario.class.getName(),
                    scenario.name()))
            .mergeErrors()
            .run(Duration.ofMinutes(10));
    assertThat(result.exitCode()).as(result.output()).isZero();
  }
}
