package org.quorate.containment.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

class VolumeRecordTest {
  private static final VolumeRecord RECORD =
      new VolumeRecord(
          VolumeRecord.Kind.LOOP,
          "store:100/vm-100-disk-0.raw",
          Path.of("/run/quorate/lxc/mounts/100.root/rootfs"),
          "mnt:[4026531841]",
          true,
          "",
          Optional.of(new BlockDevice(Path.of("/dev/loop3"), "7:3", 41)));

  @Test
  void aRecordIsReadBackButNoPartOfIt() {
    String text = RECORD.text();
    assertThat(VolumeRecord.parse(text)).isEqualTo(RECORD);
    for (int length = 0; length < text.length() - 1; length++) {
      String part = text.substring(0, length);
      assertThatThrownBy(() -> VolumeRecord.parse(part)).isInstanceOf(InvalidInput.class);
    }
  }

  @Property
  void aDamagedRecordIsRefusedOrStable(@ForAll("damaged") String text) {
    VolumeRecord read;
    try {
      read = VolumeRecord.parse(text);
    } catch (InvalidInput refused) {
      assertThat(refused.getMessage()).isNotBlank();
      return;
    }
    assertThat(VolumeRecord.parse(read.text())).isEqualTo(read);
  }

  Generator<String> damaged() {
    String text = RECORD.text();
    return Generators.integers(0, text.length() - 1)
        .flatMap(at ->
            Generators.strings(0, 3)
                .map(noise -> text.substring(0, at) + noise + text.substring(at + 1)));
  }
}
