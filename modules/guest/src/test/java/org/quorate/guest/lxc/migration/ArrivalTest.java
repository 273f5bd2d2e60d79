package org.quorate.guest.lxc.migration;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationId;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.IntRange;
import org.quorate.testing.property.Property;
import org.quorate.testing.property.Size;

/** The text of a migration's volumes, in requests and in the journal. */
class ArrivalTest {
  private static final String LINE =
      "bb:100/vm-100-arriving-0-0123abcd.raw bb:100/vm-100-disk-1.raw aa:vm-100-disk-0 1048576 bb";

  @Property
  void aDamagedLineIsRefusedOrReadBackAsItIsWritten(
      @ForAll @IntRange(min = 0, max = 80) int at,
      @ForAll @IntRange(min = 0, max = 5) int cut,
      @ForAll @Size(max = 3) String inserted) {
    Arrival.Copy copy;
    try {
      copy = Arrival.Copy.parse(LINE.substring(0, at) + inserted + LINE.substring(at + cut));
    } catch (InvalidInput refused) {
      assertThat(refused.getMessage()).isNotBlank();
      return;
    }
    Arrival arrival =
        new Arrival(
            new Migration(new VmId(100), MigrationId.of(at), new NodeName("node1")),
            List.of(copy, copy),
            cut == 0);
    assertThat(Arrival.of(arrival.toOperation())).isEqualTo(arrival);
  }

  @Test
  void aCopyReplacesItsSourceInSnapshotsAndEndsALinkToATemplate() {
    String linked = "aa:base-90-disk-0/vm-100-disk-0";
    String text =
        "mp0: aa:vm-100-disk-01,mp=/data\nrootfs: %1$s,size=1M\n\n[one]\nrootfs: %1$s,size=1M\n";
    Arrival arrival =
        new Arrival(
            new Migration(new VmId(100), MigrationId.of(1), new NodeName("node1")),
            List.of(Arrival.Copy.parse(LINE)),
            true);

    assertThat(arrival.adoptedBy(ContainerConfig.parse(text.formatted(linked))).text())
        .isEqualTo(text.formatted("bb:100/vm-100-disk-1.raw"));
  }
}
