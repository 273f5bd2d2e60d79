package org.quorate.fencing.agent;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.io.OsRelease;

class AgentPackagesTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          fence_ipmilan  | 12 | fence-agents
          fence_ipmilan  | 13 | fence-agents-ipmilan
          fence_idrac    | 13 | fence-agents-ipmilan
          fence_redfish  | 13 | fence-agents-redfish
          fence_apc_snmp | 13 | fence-agents-apc-snmp
          fence_ilo      | 13 | fence-agents-ilo2
          fence_own      | 13 | fence-agents-NAME that has it ('apt search fence-agents')
          fence_ilo5     |    | fence-agents-ipmilan (Debian 12: fence-agents)
          """)
  void theRemedyNamesThePackageOfTheHostsRelease(String agent, String release, String name) {
    assertThat(
            AgentPackages.remedy(agent, Optional.ofNullable(release).map(OsRelease::debian)).text())
        .isEqualTo("install the package " + name);
  }
}
