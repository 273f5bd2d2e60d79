package org.quorate.firewall.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.HostFilter;
import org.quorate.firewall.rules.Service;
import org.quorate.testing.SharedData;

/** The sample files and the specification beside the checkout. */
class FirewallSamplesTest {
  @Test
  void everyFileAndTheSpecificationsExampleLoad() throws IOException {
    String example =
        specification()
            .lines()
            .filter(line -> line.startsWith("    "))
            .map(String::strip)
            .collect(Collectors.joining("\n"));
    Resolved<HostFilter> host = Samples.resolver(example).host(Samples.file(FileKind.HOST, ""));
    assertThat(host.problems()).isEmpty();
    assertThat(host.filter().orElseThrow().rules()).hasSize(2);
    try (Stream<Path> all = Files.walk(SharedData.path(".").toRealPath())) {
      for (Path file : all.filter(path -> path.toString().endsWith(".fw")).toList()) {
        FileKind kind =
            file.endsWith("cluster.fw")
                ? FileKind.CLUSTER
                : file.endsWith("host.fw") ? FileKind.HOST : FileKind.GUEST;
        Path cluster =
            file.resolveSibling(kind == FileKind.HOST ? "../../firewall/cluster.fw" : "cluster.fw");
        assertThat(
                new RuleResolver(read(FileKind.CLUSTER, cluster), AddressSet.EMPTY)
                    .check(read(kind, file)))
            .as("%s", file)
            .noneMatch(FileProblem::isError);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"TCP", "UDP"})
  void macrosHaveTheSpecifiedPorts(String protocol) throws IOException {
    String row =
        specification()
            .lines()
            .filter(line -> line.startsWith("| " + protocol + " |"))
            .findFirst()
            .orElseThrow();
    assertThat(Pattern.compile("([A-Z]\\w+)((?: [0-9:]+)+)").matcher(row).results())
        .hasSizeGreaterThan(5)
        .allSatisfy(macro ->
            assertThat(Macro.find(macro.group(1)).orElseThrow().services())
                .singleElement()
                .returns(Protocols.require(protocol), Service::protocol)
                .returns(
                    Ports.list(macro.group(2).strip().replace(' ', ',')),
                    Service::destinationPorts));
  }

  private static String specification() throws IOException {
    return Files.readString(SharedData.path("spec/firewall.md"));
  }

  private static FirewallFile read(FileKind kind, Path file) throws IOException {
    return FirewallFile.parse(
        Samples.file(kind, "").path(), Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
  }
}
