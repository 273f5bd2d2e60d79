package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.testing.Suite;

/** Ceph's own crushtool(8) parses the rule and places replicas by it. */
@Tag(Suite.CEPH)
class SiteRuleTest {
  private static final Pattern PLACED = Pattern.compile("x \\d+ \\[(\\d),(\\d),(\\d),(\\d)]");

  @TempDir Path dir;

  private static String run(String... argv) throws IOException {
    return ProgramRunner.REAL.run(List.of(argv));
  }

  @Test
  void twoCopiesLieOnEachSite() throws IOException {
    assumeTrue(Files.isExecutable(Path.of("/usr/bin/crushtool")), "Ceph is not installed");
    String map = dir.resolve("map").toString();
    Path text = dir.resolve("text");
    run(
        ("crushtool -o " + map + " --build --num_osds 8 host straw2 2 datacenter straw2 2")
            .concat(" default straw2 0")
            .split(" "));
    run("crushtool", "-d", map, "-o", text.toString());
    Files.writeString(text, SiteRule.with(Files.readString(text)));
    run("crushtool", "-c", text.toString(), "-o", map);
    assertThat(run("crushtool", "-d", map)).contains("rule " + SiteRule.NAME + " {");
    String placed =
        run(
            "bash",
            "-c",
            "crushtool -i "
                + map
                + " --test --rule 1 --num-rep 4 --min-x 0 --max-x 50 --show-mappings 2>&1");
    List<MatchResult> all = PLACED.matcher(placed).results().toList();
    assertThat(all).hasSize(51);
    for (MatchResult one : all) {
      // osd.0 to 3 are at the first site, two to a host.
      List<Integer> hosts =
          List.of(1, 2, 3, 4).stream().map(i -> Integer.parseInt(one.group(i)) / 2).toList();
      assertThat(hosts).containsExactlyInAnyOrder(0, 1, 2, 3);
    }
  }
}
