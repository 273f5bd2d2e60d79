package org.quorate.ha.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.status.Importance;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** {@code quorate-priorities.cfg}: a bad section has no effect and harms no other. */
class PriorityFileTest {
  private static final ServiceId DATABASE = ServiceId.parse("vm:100");
  private static final ServiceId DNS = ServiceId.parse("ct:200");
  private static final Resources BOTH =
      Resources.read(
          "vm: 100\n\nct: 200\n",
          Map.of(DATABASE, new NodeName("node1"), DNS, new NodeName("node1")));

  @Test
  void sectionsWithoutEffectAreNamed() {
    Resources read =
        PriorityFile.parse(
                "resource: vm:100\n\tpriority high\n\nresource: ct:200\n\tpriority 3\n\nresource: vm:300\n\tpriority 1\n")
            .applied(BOTH, List.of());
    assertThat(Importance.of(read.managed().get(DATABASE))).isEqualTo(Importance.DEFAULT);
    assertThat(Importance.of(read.managed().get(DNS)).priority()).isEqualTo(3);
    assertThat(read.problems().toString()).contains("from 0 to 1000", "'vm:300' has no effect");
  }

  @Test
  void aGuestIsAsImportantAsThoseThatStartAfterIt() {
    Resources read =
        PriorityFile.parse("resource: vm:100\n\tpriority 9\n\nresource: ct:200\n\texpendable 1\n")
            .applied(
                BOTH,
                OrderFile.parse("start-order: dns\n\tresources vm:100\n\tafter ct:200\n").rules());
    assertThat(Importance.of(read.managed().get(DNS))).isEqualTo(new Importance(9, false));
    assertThat(read.problems().toString()).contains("'expendable' has no effect");
  }

  @Property(tries = 300)
  void anyTextIsReadAndWrittenBackAsItWas(@ForAll Random random, @ForAll String noise) {
    List<String> pieces =
        List.of(
            "resource: vm:100\n",
            "resource: 100\n",
            "vm: ct:200\n",
            "\tpriority 7\n",
            "\tpriority 99999999999\n",
            "\texpendable\n",
            "\texpendable x\n",
            "\n",
            noise);
    String text =
        random.ints(12, 0, pieces.size()).mapToObj(pieces::get).collect(Collectors.joining());
    PriorityFile file = PriorityFile.parse(text);
    assertThat(file.text()).isEqualTo(text);
    assertThat(file.applied(BOTH, List.of()).managed()).hasSize(2);
    assertThat(file.without("vm:100"::equals).of(DATABASE)).isEqualTo(Importance.DEFAULT);
  }
}
