package org.quorate.storage.image;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pax records that name a member of an OVA. */
class OvaArchiveTest {
  @TempDir Path dir;

  private static byte[] header(char type, int size) {
    ByteBuffer header = ByteBuffer.allocate(512);
    header.put(0, "short".getBytes(UTF_8)).put(124, "%011o".formatted(size).getBytes(UTF_8));
    header.put(148, " ".repeat(8).getBytes(UTF_8)).put(156, (byte) type);
    int sum = 0;
    for (byte one : header.array()) {
      sum += one;
    }
    return header.put(148, "%06o\0".formatted(sum).getBytes(UTF_8)).array();
  }

  private List<String> members(String records) throws IOException {
    byte[] bytes = records.getBytes(UTF_8);
    byte[] padded = Arrays.copyOf(bytes, Math.ceilDiv(bytes.length, 512) * 512);
    ByteBuffer tar = ByteBuffer.allocate(padded.length + 2048);
    tar.put(header('x', bytes.length)).put(padded).put(header('0', 0));
    try (FileRange file = FileRange.open(Files.write(dir.resolve("a.ova"), tar.array()), "a")) {
      return new OvaArchive(file).members().stream().map(FileRange::label).toList();
    }
  }

  @Test
  void aRecordEndsWhereItsLengthInBytesSays() throws IOException {
    assertThat(members("15 path=\u00e4.raw\n")).containsExactly("a/0_.raw");
    assertThat(members("14 path=a.raw\n26 comment=\n14 path=b.raw\n")).containsExactly("a/a.raw");
    assertThat(members("15015 comment=" + "1 \r".repeat(5000) + "\n")).containsExactly("a/short");
  }

  @Test
  void damagedRecordsAreRefused() {
    for (String records :
        List.of(
            "1 \r".repeat(5000),
            "0 a=b\n",
            "-6 a=b\n",
            "99 a=b\n",
            "5 a=b\n",
            "5 ab\n",
            "a=b\n",
            "6 a=b\n9223372036854775807 a=b\n")) {
      assertThatThrownBy(() -> members(records))
          .hasMessageContaining("extended tar header is damaged");
    }
  }
}
