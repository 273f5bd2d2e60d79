package org.quorate.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.Authorities;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.Decision;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.Step;
import org.quorate.cluster.pki.CertificateAuthorityRenewal.TrustReport;
import org.quorate.model.NodeName;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** The CA is renewed while every node continues to trust every other. */
class CertificateAuthorityRenewalTest {
  private static final Path SOURCE =
      Path.of("src/main/java/org/quorate/cluster/pki/CertificateAuthorityRenewal.java");
  private static final Fingerprint OLD = fingerprint(0);
  private static final Fingerprint NEW = fingerprint(1);
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");

  private static Fingerprint fingerprint(int number) {
    String pair = String.format("%02X", number);
    return new Fingerprint(pair + (":" + pair).repeat(31));
  }

  @Test
  void eachRowOfTheTableIsWhatItDecides() throws IOException {
    int rows = 0;
    for (String line : Files.readAllLines(SOURCE)) {
      if (line.matches(" \\* (old|new) {2,}.*")) {
        String[] cells = line.substring(3).split(" {2,}");
        Decision decision = decide(cells[0], cells[1], cells[2]);
        assertThat(decision.step()).as(line).isEqualTo(Step.valueOf(cells[3].split("\\W")[0]));
        assertThat(decision.waitingFor())
            .isEqualTo(decision.step() == Step.WAIT ? Set.of(NODE2) : Set.of());
        rows++;
      }
    }
    assertThat(rows).isEqualTo(6);
  }

  private static Decision decide(String signs, String too, String nodes) {
    Authorities authorities =
        new Authorities(
            signs.equals("old") ? OLD : NEW,
            Optional.of(NEW).filter(one -> too.equals("new")),
            Optional.of(OLD).filter(one -> too.equals("old")));
    TrustReport ready = new TrustReport(Set.of(OLD, NEW), signs.equals("old") ? OLD : NEW);
    TrustReport late = new TrustReport(Set.of(OLD), OLD);
    return CertificateAuthorityRenewal.decide(
        nodes.equals("a new one is wanted"),
        authorities,
        Map.of(
            NODE1, Optional.of(ready), NODE2, Optional.of(nodes.startsWith("not") ? late : ready)));
  }

  @Test
  void nothingBeginsWhileANodeIsAway() {
    TrustReport word = new TrustReport(Set.of(OLD), OLD);
    Decision decision =
        CertificateAuthorityRenewal.decide(
            true,
            new Authorities(OLD, Optional.empty(), Optional.empty()),
            Map.of(NODE1, Optional.of(word), NODE2, Optional.empty()));
    assertThat(decision.step()).isEqualTo(Step.WAIT);
    assertThat(decision.waitingFor()).containsExactly(NODE2);
  }

  /** Shared files, and nodes that reload them at arbitrary times. */
  private static final class World {
    private Authorities files = new Authorities(OLD, Optional.empty(), Optional.empty());
    private int made;
    private final Map<NodeName, TrustReport> nodes = new TreeMap<>();

    World(int size) {
      for (int i = 1; i <= size; i++) {
        nodes.put(new NodeName("node" + i), new TrustReport(Set.of(OLD), OLD));
      }
    }

    private List<Fingerprint> trusted() {
      List<Fingerprint> trusted = new ArrayList<>(List.of(files.signing()));
      files.next().ifPresent(trusted::add);
      files.former().ifPresent(trusted::add);
      return trusted;
    }

    void reload(NodeName node) {
      nodes.put(node, new TrustReport(Set.copyOf(trusted()), files.signing()));
    }

    Step step(boolean wanted) {
      Map<NodeName, Optional<TrustReport>> words = new HashMap<>();
      nodes.forEach((node, word) -> words.put(node, Optional.of(word)));
      Step step = CertificateAuthorityRenewal.decide(wanted, files, words).step();
      files =
          switch (step) {
            case ANNOUNCE -> new Authorities(OLD, Optional.of(fingerprint(++made)), files.former());
            case SWITCH ->
                new Authorities(files.next().orElseThrow(), Optional.empty(), Optional.of(OLD));
            case RETIRE -> new Authorities(files.signing(), Optional.empty(), Optional.empty());
            case WAIT, DONE -> files;
          };
      return step;
    }

    void assertAllTrustAll() {
      for (TrustReport asked : nodes.values()) {
        assertThat(nodes.values())
            .allSatisfy(asks -> assertThat(asks.trusted()).contains(asked.issuer()));
      }
    }
  }

  @Property(tries = 200)
  void inWhateverOrderNodesTakeItUpNobodyIsRefused(@ForAll long seed) {
    Random random = new Random(seed);
    World world = new World(2 + random.nextInt(4));
    List<NodeName> names = List.copyOf(world.nodes.keySet());
    boolean wanted = true;
    for (int i = 0;
        i < 500 && (wanted || world.files.former().isPresent() || world.files.next().isPresent());
        i++) {
      if (random.nextInt(3) == 0) {
        wanted &= world.step(wanted) != Step.ANNOUNCE;
      } else {
        world.reload(names.get(random.nextInt(names.size())));
      }
      world.assertAllTrustAll();
    }
    assertThat(world.files).isEqualTo(new Authorities(NEW, Optional.empty(), Optional.empty()));
  }
}
