package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** How {@code pveceph} prints the answers. */
class PvecephTest {
  private static String shown(String line, String json) {
    Terminal terminal =
        new Terminal(List.of(), (_, _, _) -> JsonMapper.shared().readValue(json, Object.class));
    assertThat(terminal.run(("pveceph " + line).split(" "))).as(terminal::complained).isZero();
    return terminal.shown();
  }

  @Test
  void theStatusFollowsCephs() {
    String status =
        """
        {"fsid":"f","health":{"status":"HEALTH_WARN","checks":{"X":{"summary":{"message":"slow"}}}},
         "quorum_names":["a","b"],"monmap":{"num_mons":3},"mgrmap":{"available":true,"num_standbys":1},
         "osdmap":{"num_osds":6,"num_up_osds":5,"num_in_osds":4},
         "pgmap":{"num_pools":2,"num_pgs":9,"pgs_by_state":[{"state_name":"active","count":9}]}}
        """;
    assertThat(shown("status", status))
        .containsSubsequence(
            "id:     f",
            "HEALTH_WARN",
            "slow",
            "mon: 3 daemons, quorum a,b",
            "mgr: active, standbys: 1",
            "osd: 6 osds: 5 up, 4 in",
            "2 pools, 9 pgs",
            "- used, - / - avail",
            "9 active");
  }

  @Test
  void poolsAreATable() {
    String pools =
        """
        [{"pool_name":"vms","size":3,"min_size":2,"pg_num":32,"pg_autoscale_mode":"on","bytes_used":2048}]
        """;
    assertThat(shown("pool ls", pools)).containsPattern("Used\nvms +3 +2 +32 on +2.*KiB");
  }

  @Test
  void messagesNeedNoCode() {
    assertThat(shown("health", "[{\"severity\":\"error\",\"summary\":\"S\",\"remedy\":\"R\"}]"))
        .isEqualTo("error: S\n  R\n");
    assertThat(shown("stretch status", "{\"enabled\":0,\"missing\":[\"M\"],\"steps\":[]}"))
        .isEqualTo("Stretch mode is disabled.\n\nBefore it can be enabled:\n  * M\n");
    assertThat(shown("stretch status", "{\"enabled\":1,\"tiebreaker\":\"t\"}"))
        .contains("monitor 't' is the tiebreaker");
  }
}
