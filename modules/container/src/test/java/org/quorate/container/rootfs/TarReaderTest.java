package org.quorate.container.rootfs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/** The formats that the reader knows, and the archives that it refuses. */
class TarReaderTest {
  private static final ArchiveLimits SMALL = new ArchiveLimits(100, 64 << 20, 200, 1 << 20);

  private static List<TarEntry> entries(InputStream archive, ArchiveLimits limits)
      throws IOException {
    List<TarEntry> all = new ArrayList<>();
    try (TarReader reader =
        new TarReader(archive, new ArchiveBudget(UnpackOptions.TEMPLATE.within(limits)))) {
      for (Optional<TarEntry> next = reader.next(); next.isPresent(); next = reader.next()) {
        all.add(next.get());
      }
    }
    return all;
  }

  private static List<TarEntry> entries(byte[] archive) throws IOException {
    return entries(new ByteArrayInputStream(archive), SMALL);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gnu", "pax"})
  void longNamesAndSparseFilesOfTarAreRead(String format, @TempDir Path directory)
      throws Exception {
    TestRoot guest = new TestRoot(directory);
    String name = "/" + "n".repeat(150);
    guest.write(name, "x");
    guest.link("/link", name);
    TestRoot.run("truncate", "--size=1G", guest.at("/sparse"));
    Path archive = directory.resolve("a.tgz");
    TestRoot.run("tar", "-czSf", archive, "--format=" + format, "-C", guest.root, ".");
    List<TarEntry> entries = entries(Files.readAllBytes(archive));
    assertThat(entries)
        .extracting(TarEntry::path)
        .containsExactlyInAnyOrder("/", name, "/link", "/sparse");
    assertThat(entries).extracting(TarEntry::linkTarget).contains(name);
  }

  @Test
  void aHugeEntryIsRefusedAtItsHeader() {
    byte[] headerOnly =
        new Tar().extended("size", Long.toString(65L << 30)).file("huge", "").bytes();
    assertThatThrownBy(() -> entries(new ByteArrayInputStream(headerOnly), ArchiveLimits.TEMPLATE))
        .hasMessageContaining("expands to more than 64");
  }

  @Test
  void anEndlessArchiveEndsAtTheLimitOfEntries() {
    byte[] header = new Tar().file("again", "").bytes();
    InputStream endless =
        new InputStream() {
          private int at;

          @Override
          public int read() {
            return header[at++ % 512] & 0xff;
          }
        };
    assertThatThrownBy(() -> entries(endless, SMALL)).hasMessageContaining("more than 100 entries");
  }

  @Test
  void zerosAreRefusedInATemplateEvenAfterItsEndButNotInABackup() throws IOException {
    byte[] file = new Tar().file("zeros", new byte[32 << 20]).gzip();
    byte[] trailer = new Tar().file("small", "x").data(new byte[32 << 20]).gzip();
    for (byte[] bomb : List.of(file, trailer)) {
      assertThatThrownBy(() -> entries(bomb)).hasMessageContaining("more than 200 times its size");
      assertThat(entries(new ByteArrayInputStream(bomb), ArchiveLimits.BACKUP)).hasSize(1);
    }
  }

  @Test
  void headersThatCouldHideEntriesAreRefused() {
    Map<Tar, String> reasons =
        Map.of(
            new Tar().header("directory", '5', 512, "").file("hidden", ""),
                "is not a file but has data",
            new Tar().extended("size", "512").extended("uid", "0").file("a", "").file("hidden", ""),
                "two extended headers",
            new Tar().header("name", 'L', 1L << 30, ""), "the headers of an entry exceed",
            new Tar().extended("size", "-1").file("a", ""), "invalid number",
            new Tar().header("volume", 'M', 0, ""), "unsupported type");
    reasons.forEach((tar, reason) ->
        assertThatThrownBy(() -> entries(tar.bytes())).hasMessageContaining(reason));
  }

  @Test
  void aCutOrCorruptArchiveIsDamaged() throws IOException {
    Tar tar = new Tar().file("a", "x".repeat(2000));
    byte[] wrongCrc = tar.gzip();
    wrongCrc[wrongCrc.length - 6] ^= 1;
    for (byte[] archive :
        List.of(
            new byte[0],
            Arrays.copyOf(tar.bytes(), 1000),
            Arrays.copyOf(tar.bytes(), 2560),
            Arrays.copyOf(tar.gzip(), 40),
            wrongCrc)) {
      assertThatThrownBy(() -> entries(archive)).hasMessageContaining("the archive is damaged");
    }
  }

  @Property
  void anyDamageYieldsEntriesOrARefusal(@ForAll("randoms") Random random) {
    byte[] archive =
        new Tar()
            .extended("path", "etc/name")
            .file("a", "text")
            .header("x", 'L', 4, "")
            .data("long".getBytes(UTF_8))
            .link("b", "a")
            .extended("size", "0")
            .directory("c")
            .bytes();
    byte[] telling = "0179 =\n\0/.xgLKS5\u0080\u00ff".getBytes(ISO_8859_1);
    int[] fields = {0, 12, 124, 156, 257, 345, 482};
    for (int i = random.nextInt(6); i >= 0; i--) {
      int block = 512 * random.nextInt(archive.length / 512);
      int field = fields[random.nextInt(fields.length)];
      archive[block + field + (field == 156 ? 0 : random.nextInt(12))] =
          telling[random.nextInt(telling.length)];
      if (archive[block + 258] == 's') {
        Tar.seal(archive, block);
      }
    }
    try {
      assertThat(entries(archive))
          .allSatisfy(entry -> {
            assertThat(entry.bytes()).isBetween(0L, (long) archive.length);
            assertThat(entry.path()).startsWith("/").doesNotContain("//", "/./", "\0");
          });
    } catch (IOException refused) {
      assertThat(refused).hasMessageStartingWith("the archive ");
    }
  }

  Generator<Random> randoms() {
    return Generators.randoms();
  }
}
