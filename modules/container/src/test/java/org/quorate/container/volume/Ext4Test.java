package org.quorate.container.volume;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/** Reads superblocks and MMP blocks; the content of an image is not trusted. */
class Ext4Test {
  private static final int BLOCK = 1024;
  private static final int BLOCKS = 4;
  private static final int MARK = 3 * BLOCK;

  /** A file system without checksums, which node2 has mounted. */
  private static ByteBuffer mounted() {
    return ByteBuffer.allocate(BLOCKS * BLOCK)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putInt(BLOCK + 0x4, BLOCKS)
        .putShort(BLOCK + 0x38, (short) 0xef53)
        .putInt(BLOCK + 0x60, 0x104)
        .putLong(BLOCK + 0x168, MARK / BLOCK)
        .putInt(MARK, 0x004d4d50)
        .putInt(MARK + 4, 17)
        .put(MARK + 16, "node2".getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void clearingAMarkChangesOnlyItsSequence(@TempDir Path dir) throws IOException {
    Path image = Files.write(dir.resolve("image"), mounted().array());
    Ext4 ext4 = Ext4.read(image).orElseThrow();
    Ext4.Mark mark = ext4.mark().orElseThrow();
    assertThat(ext4.dirty()).isTrue();
    assertThat(mark.host()).isEqualTo("node2");
    assertThat(mark.isSet()).isTrue();

    mark.clear(image);

    assertThat(image).hasBinaryContent(mounted().putInt(MARK + 4, 0xff4d4d50).array());
  }

  @Property
  void aDamagedImageHasNoMarkOutsideItselfAndNoUnprintableHost(@ForAll("damaged") byte[] content)
      throws IOException {
    Path image = Files.write(Files.createTempFile("ext4", ".raw"), content);
    try {
      Ext4.read(image)
          .flatMap(Ext4::mark)
          .ifPresent(mark -> {
            assertThat(mark.offset()).isBetween(1L, (long) content.length - BLOCK);
            assertThat(mark.host()).matches("[!-~]{0,64}");
          });
    } finally {
      Files.delete(image);
    }
  }

  Generator<byte[]> damaged() {
    int[] fields = {0x4, 0x18, 0x60, 0x64, 0x150, 0x168, 0x16c, MARK - BLOCK + 16};
    return Generators.randoms()
        .map(random -> {
          ByteBuffer image = mounted();
          for (int left = random.nextInt(5); left > 0; left--) {
            int value = random.nextInt() >> random.nextInt(Integer.SIZE);
            image.putInt(BLOCK + fields[random.nextInt(fields.length)], value);
          }
          int length = random.nextInt(4) == 0 ? random.nextInt(image.limit()) : image.limit();
          return Arrays.copyOf(image.array(), length);
        });
  }
}
