package org.quorate.ceph;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.ceph.ErasurePools.Code;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.config.CephConfig;

/** Tests erasure-coded pools on four hosts, against the answers of Ceph 16. */
class ErasurePoolsTest {
  @TempDir Path dir;
  private final List<String> called = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private String pools = "[]";
  private String broken = "";
  private ErasurePools erasure;
  private CephNode place;

  @BeforeEach
  void fourHosts() throws IOException {
    Files.createDirectories(dir.resolve("priv"));
    Files.writeString(dir.resolve("priv/ceph.client.admin.keyring"), "key\n");
    SharedConfig shared =
        new SharedConfig() {
          @Override
          public Optional<CephConfig> read() {
            return Optional.of(CephConfig.parse("[global]\nfsid = 1\n"));
          }

          @Override
          public void edit(UnaryOperator<CephConfig> change) {}
        };
    place = new CephNode(new NodeName("node1"), dir, dir, shared, this::run);
    erasure = new ErasurePools(place);
  }

  private String run(List<String> argv) throws IOException {
    if (argv.getFirst().equals("rados")) {
      return "";
    }
    String line = String.join(" ", argv).replaceFirst(".*--connect-timeout \\d+ ", "");
    if (!line.contains("--format json")) {
      called.add(line);
    }
    if (!broken.isEmpty() && line.contains(broken)) {
      pools = "[{\"pool_name\":\"big-metadata\"}]";
      throw new IOException("Error ERANGE: too many PGs per OSD");
    }
    if (line.startsWith("osd pool ls detail")) {
      return pools;
    }
    if (!line.startsWith("osd tree")) {
      return "[]";
    }
    StringBuilder nodes = new StringBuilder();
    for (int i = 0; i < 4; i++) {
      nodes.append(
          """
          {"id":%d,"name":"node%d","type":"host","children":[%d]},
          {"id":%d,"type":"osd","status":"up","reweight":1},
          """
              .formatted(-9 - i, i, i, i));
    }
    return "{\"nodes\":[" + nodes + "{}]}";
  }

  @Test
  void dataIsInPartsAndWhatDisksAreThereInCopies() throws IOException {
    erasure.create(
        "big",
        Code.parse("k=2,m=2,device-class=hdd"),
        Map.of("pg_num", "16"),
        "rbd",
        new ProgressLines(log::add));
    assertThat(called)
        .contains(
            "osd pool create big-metadata 32 32 replicated replicated_rule --size 3",
            "osd erasure-code-profile set big-data k=2 m=2 crush-failure-domain=host"
                + " crush-device-class=hdd",
            "osd pool create big-data 16 16 erasure big-data",
            "osd pool set big-data allow_ec_overwrites true")
        .endsWith("osd pool application enable big-data rbd");
    pools = "[{\"pool_name\":\"big-data\",\"type\":3,\"erasure_code_profile\":\"big-data\"}]";
    called.clear();
    new Pools(place).destroy("big-data", false, false, new ProgressLines(log::add));
    assertThat(called).singleElement().asString().startsWith("osd pool delete big-data");
  }

  @Test
  void whatFailsLeavesNothing() {
    broken = "erasure big-data";
    assertThatThrownBy(() ->
            erasure.create(
                "big", Code.parse("k=2,m=1"), Map.of(), "rbd", new ProgressLines(log::add)))
        .hasMessageContaining("too many PGs");
    assertThat(called)
        .endsWith(
            "osd pool delete big-metadata big-metadata --yes-i-really-really-mean-it",
            "osd crush rule rm big-data",
            "osd erasure-code-profile rm big-data");
  }

  @Test
  void whatCannotBeIsRefusedBeforeAnythingIsMade() {
    assertThatThrownBy(() ->
            erasure.create(
                "big", Code.parse("k=4,m=2"), Map.of(), "rbd", new ProgressLines(log::add)))
        .isInstanceOf(InvalidInput.class)
        .hasMessageStartingWith("k=4,m=2 needs OSDs on 6 hosts, found 4");
    for (String wrong : List.of("", "k=1,m=1", "k=2", "k=2,m=x", "k=2,m=1,n=1", "profile=a b")) {
      assertThatThrownBy(() -> Code.parse(wrong)).isInstanceOf(InvalidInput.class);
    }
    assertThat(called).isEmpty();
  }
}
