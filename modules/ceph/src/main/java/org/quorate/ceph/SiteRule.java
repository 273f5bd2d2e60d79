package org.quorate.ceph;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.io.FileTree;
import org.quorate.model.io.ReadLimit;
import tools.jackson.databind.JsonNode;

/**
 * The CRUSH rule that places four replicas on two sites, two on each, so that enough survive the
 * loss of either site. Ceph has no command for such a rule, so the map is edited as text
 * (crushtool(8)).
 */
final class SiteRule {
  static final String NAME = "by-site";

  /** The number of replicas that the rule is designed for. */
  static final int COPIES = 4;

  private static final int HOSTS_EACH = 2;
  private static final Pattern ID = Pattern.compile("(?m)^\\s*id (\\d+)$");

  private final CephNode place;

  SiteRule(CephNode place) {
    this.place = place;
  }

  /** Whether there are two sites with enough hosts for the rule. */
  boolean fits() throws IOException {
    Map<Integer, JsonNode> nodes = new HashMap<>();
    JsonNode tree = place.json("osd", "tree").path("nodes");
    tree.forEach(node -> nodes.put(node.path("id").asInt(0), node));
    int sites = 0;
    for (JsonNode site : tree) {
      if (site.path("type").asString("").equals(CrushLocations.BUCKET)) {
        int hosts = 0;
        for (JsonNode host : site.path("children")) {
          JsonNode known = nodes.get(host.asInt(0));
          hosts += known != null && !known.path("children").isEmpty() ? 1 : 0;
        }
        sites += hosts >= HOSTS_EACH ? 1 : 0;
      }
    }
    return sites >= 2;
  }

  /** Creates the rule unless it exists. */
  void make() throws IOException {
    for (JsonNode rule : place.json("osd", "crush", "rule", "ls")) {
      if (rule.asString("").equals(NAME)) {
        return;
      }
    }
    Path scratch = Files.createTempDirectory("ceph-crush");
    try {
      Path map = scratch.resolve("map");
      Path text = scratch.resolve("text");
      place.ceph("osd", "getcrushmap", "-o", map.toString());
      run("crushtool", "-d", map.toString(), "-o", text.toString());
      Files.writeString(text, with(ReadLimit.DEFAULT.readString(text)));
      run("crushtool", "-c", text.toString(), "-o", map.toString());
      place.ceph("osd", "setcrushmap", "-i", map.toString());
    } finally {
      FileTree.remove(scratch);
    }
  }

  private void run(String... argv) throws IOException {
    place.programs().run(List.of(argv));
  }

  /** The map with the rule appended. */
  static String with(String map) {
    int id = 0;
    for (Matcher m = ID.matcher(map.substring(Math.max(0, map.indexOf("# rules")))); m.find(); ) {
      id = Math.max(id, Integer.parseInt(m.group(1)) + 1);
    }
    return map.replace("# end crush map", "")
        + """
        rule %s {
        	id %d
        	type replicated
        	min_size 1
        	max_size 10
        	step take default
        	step choose firstn 2 type %s
        	step chooseleaf firstn %d type host
        	step emit
        }
        """
            .formatted(NAME, id, CrushLocations.BUCKET, HOSTS_EACH);
  }
}
