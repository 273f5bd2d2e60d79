package org.quorate.storage.archive;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.InvalidInput;
import org.quorate.storage.archive.BackupArchive.Entry;
import org.quorate.storage.archive.BackupArchive.Verification;
import org.quorate.testing.Seeds;

/** An archive is called verified only if its content is what was written. */
class BackupArchiveTest {
  /** Each entry is a header and one block, and so is the end marker. */
  private static final int RECORD = 2 * TarHeader.LENGTH;

  private static final List<String> NAMES =
      List.of(BackupArchive.CONFIG, "scsi0.qcow2", "scsi1.qcow2", BackupArchive.DIGESTS);
  private static final int FUZZ_ROUNDS = Seeds.repetitions(500, 1500);

  @TempDir Path dir;
  private Path archive;
  private byte[] intact;
  private List<String> content;

  @BeforeEach
  void anArchiveWithTwoDisksOfEqualSize() throws IOException {
    archive = dir.resolve("backup.tar");
    try (FileChannel channel = FileChannel.open(archive, CREATE_NEW, READ, WRITE)) {
      var writer = new BackupArchive.Writer(channel, 0);
      writer.config("memory: 16\n");
      for (String disk : List.of("scsi0", "scsi1")) {
        byte[] data = disk.repeat(100).getBytes(StandardCharsets.US_ASCII);
        channel.write(ByteBuffer.wrap(data), writer.begin());
        writer.end(disk);
      }
      writer.finish(entry -> percent -> {});
    }
    intact = Files.readAllBytes(archive);
    content = content();
  }

  private List<String> content() throws IOException {
    String bytes = Files.readString(archive, StandardCharsets.ISO_8859_1);
    return BackupArchive.entries(archive).stream()
        .map(e -> e.name() + bytes.substring((int) e.offset(), (int) (e.offset() + e.bytes())))
        .toList();
  }

  private Verification verify() throws IOException {
    return BackupArchive.verify(archive, entry -> percent -> {});
  }

  private void assertDamaged(byte[] bytes, String message) throws IOException {
    Files.write(archive, bytes);
    assertThatThrownBy(this::verify).isInstanceOf(InvalidInput.class).hasMessageContaining(message);
  }

  private byte[] records(int... order) {
    var out = new ByteArrayOutputStream();
    Arrays.stream(order).forEach(index -> out.write(intact, index * RECORD, RECORD));
    return out.toByteArray();
  }

  private void run(String... argv) throws Exception {
    Process process = new ProcessBuilder(argv).directory(dir.toFile()).start();
    assertThat(process.waitFor()).as(List.of(argv).toString()).isZero();
  }

  @Test
  void standardToolsCanCheckIt() throws Exception {
    assertThat(verify()).isEqualTo(Verification.VERIFIED);
    run("tar", "-xf", "backup.tar");
    run("sha256sum", "--strict", "-c", BackupArchive.DIGESTS);
    assertThat(Files.readAllLines(dir.resolve(BackupArchive.DIGESTS))).hasSize(3);
  }

  @Test
  void everyTruncationIsNoticed() throws IOException {
    for (int length = 0; length < intact.length; length += 32) {
      assertDamaged(Arrays.copyOf(intact, length), "damaged");
    }
    assertDamaged(Arrays.copyOf(intact, intact.length - 1), "truncated");
  }

  @Test
  void aFlippedBitInAnyByteIsNoticed() throws IOException {
    for (int at = 0; at < intact.length; at++) {
      boolean afterChecksum = at % RECORD == 155 && at < NAMES.size() * RECORD; // has no meaning
      if (!afterChecksum) {
        byte[] bytes = intact.clone();
        bytes[at] ^= 1;
        assertDamaged(bytes, "damaged");
      }
    }
  }

  @Test
  void removedRepeatedAndReorderedEntriesAreNoticed() throws IOException {
    assertDamaged(records(0, 1, 2, 4), "'SHA256SUMS') are missing");
    assertDamaged(records(0, 4), "'SHA256SUMS') are missing");
    assertDamaged(records(0, 1, 3, 4), "but it contains");
    assertDamaged(records(0, 2, 1, 3, 4), "but it contains");
    assertDamaged(records(1, 0, 2, 3, 4), "but it contains");
    assertDamaged(records(0, 1, 2, 2, 3, 4), "twice");
    assertDamaged(records(0, 1, 2, 3, 4, 1), "data follows");
  }

  @Test
  void disksThatChangedPlacesAreNoticed() throws IOException {
    byte[] bytes = intact.clone();
    int block = TarHeader.LENGTH;
    System.arraycopy(intact, RECORD + block, bytes, 2 * RECORD + block, block);
    System.arraycopy(intact, 2 * RECORD + block, bytes, RECORD + block, block);
    assertDamaged(bytes, "'scsi0.qcow2' does not match");
  }

  @Test
  void aDamagedConfigurationIsNeverHandedOut() throws IOException {
    intact[TarHeader.LENGTH]++;
    Files.write(archive, intact);
    assertThatThrownBy(() -> BackupArchive.config(archive)).hasMessageContaining("does not match");
  }

  @Test
  void withoutDigestsOnlyTheStructureIsChecked() throws Exception {
    run("tar", "-xf", "backup.tar");
    run("tar", "-cf", "backup.tar", NAMES.get(0), NAMES.get(1), NAMES.get(2));
    assertThat(verify()).isEqualTo(Verification.NO_DIGESTS);
    byte[] bytes = Files.readAllBytes(archive);
    Arrays.fill(bytes, 2 * RECORD, 2 * RECORD + TarHeader.LENGTH, (byte) 0);
    assertDamaged(bytes, "data follows");
  }

  @Test
  void randomDamageIsRefusedOrHarmless() throws IOException {
    Random random = new Random(Seeds.ofRun());
    int refused = 0;
    for (int round = 0; round < FUZZ_ROUNDS; round++) {
      byte[] bytes = intact;
      for (int changes = random.nextInt(3); changes >= 0 && bytes.length > RECORD; changes--) {
        bytes = mutated(bytes, random);
      }
      Files.write(archive, bytes);
      String replay = "round " + round + ": " + Seeds.replay(getClass());
      try {
        assertThat(verify()).as(replay).isEqualTo(Verification.VERIFIED);
        assertThat(content()).as(replay).isEqualTo(content);
        for (Entry entry : BackupArchive.entries(archive)) {
          assertThat(BackupArchive.start(archive, entry, 8)).as(replay).hasSize(8);
        }
      } catch (InvalidInput noticed) {
        refused++;
      } catch (IOException | RuntimeException crash) {
        throw new AssertionError(replay, crash);
      }
    }
    assertThat(refused).isGreaterThan(FUZZ_ROUNDS / 2);
  }

  private static byte[] mutated(byte[] original, Random random) {
    byte[] bytes = original.clone();
    int from = random.nextInt(bytes.length);
    int length = random.nextInt(Math.min(RECORD, bytes.length - from) + 1);
    switch (random.nextInt(5)) {
      case 0 -> bytes[from] = (byte) random.nextInt();
      case 1 -> Arrays.fill(bytes, from, from + length, (byte) 0);
      case 2 -> System.arraycopy(original, from, bytes, random.nextInt(from + 1), length);
      case 3 -> bytes = Arrays.copyOf(bytes, random.nextInt(2 * bytes.length));
      default -> {
        // A valid checksum lets arbitrary names and sizes reach the code behind the header.
        long size = random.nextLong(Long.MAX_VALUE) >> random.nextInt(Long.SIZE);
        var header = new TarHeader(NAMES.get(random.nextInt(NAMES.size())), size, true);
        int at = random.nextInt(bytes.length / RECORD) * RECORD;
        System.arraycopy(header.bytes(0), 0, bytes, at, TarHeader.LENGTH);
      }
    }
    return bytes;
  }
}
