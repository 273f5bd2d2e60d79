package org.quorate.update.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.cluster.status.ReportedGuest;
import org.quorate.model.GuestType;
import org.quorate.model.json.JsonData;

/** What an update asks the nodes to do with a container, and what it says about one. */
class ContainerUpdateTest implements NodeCalls {
  private final List<String> posted = new ArrayList<>();

  @Override
  public Object get(String node, String path, Map<String, String> parameters) {
    return Map.of("status", "running");
  }

  @Override
  public Object post(String node, String path, Map<String, String> parameters) {
    posted.add(node + " " + path + " " + new TreeMap<>(parameters));
    return "UPID";
  }

  @Test
  void aContainerMigratesWithARestartAndAVmLive() {
    GuestActions actions = new GuestActions(this, () -> 0);
    actions.migrate(GuestType.VM, 100, "a", "b");
    actions.migrate(GuestType.CONTAINER, 200, "a", "b");
    assertThat(posted)
        .containsExactly(
            "a qemu/100/migrate {online=1, target=b}", "a lxc/200/migrate {restart=1, target=b}");
  }

  @Test
  void aLockedContainerIsNamedWithItsOwnCommand() {
    assertThat(
            Destinations.whyBusy(
                JsonData.read(
                    Map.of("type", "lxc", "vmid", 200, "lock", "backup"), ReportedGuest.class)))
        .asString()
        .startsWith("CT 200 is locked (backup)")
        .endsWith("'pct unlock 200'");
  }
}
