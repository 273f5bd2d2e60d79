package org.quorate.guest.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.image.BlockOptions;
import org.quorate.storage.image.Image;

class ImageNameTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "/images/7",
        "iscsi://old/iqn.a:b/7",
        "nfs://old/srv/7",
        "rbd:pool/7:id=old:conf=/old",
        "rbd:pool/space/7:id=old:conf=/old"
      })
  void onlyTheImageCountsAtAnyDepth(String address) {
    String shown =
        BlockOptions.fileName(
            Map.of("driver", "raw", "file", new Image(address, DiskFormat.RAW).node()));
    assertThat(ImageName.of(shown))
        .isPresent()
        .isEqualTo(ImageName.of(address.replace("old", "new")))
        .isNotEqualTo(ImageName.of(address.replace('7', '8')));
    assertThat(ImageName.of(shown.substring(0, 30))).as("truncated by QEMU").isEmpty();
  }
}
