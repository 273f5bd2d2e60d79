package org.quorate.dist.remote;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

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
    String point = site.json("quorate remote points " + vmid).path(0).path("point").asString();
    site.run(
        "pvesh create /nodes/%s/remote-replicas/%d/instantiate --point %s --request %s --marker copy"
            .formatted(site.node(), vmid, point, point));
    JsonNode guests = site.json(program + " list");
    assertThat(guests).hasSize(1);
    return guests.path(0).path("vmid").asInt();
  }
}
