package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the tests of replication to a remote share. */
final class Syncs {
  private Syncs() {}

  /** The bytes that a sync's log reports. */
  static long sent(String log) {
    Matcher bytes = Pattern.compile("sent ([0-9]+) bytes in").matcher(log);
    assertThat(bytes.find()).as(log).isTrue();
    return Long.parseLong(bytes.group(1));
  }

  /**
   * Creates a guest from a replica's newest point, and returns its ID.
   *
   * @param program {@code qm} or {@code pct}
   */
  static int copyOfNewest(Site site, String program, int vmid) throws IOException {
    List<Integer> before = ids(site, program);
    String point = site.json("quorate remote points " + vmid).path(0).path("point").asString();
    site.run(
        "pvesh create /nodes/%s/remote-replicas/%d/instantiate --point %s --request %s --marker copy"
            .formatted(site.node(), vmid, point, point));
    List<Integer> added = ids(site, program).stream().filter(id -> !before.contains(id)).toList();
    assertThat(added).hasSize(1);
    return added.getFirst();
  }

  private static List<Integer> ids(Site site, String program) throws IOException {
    return site.json(program + " list").valueStream().map(row -> row.path("vmid").asInt()).toList();
  }
}
