package org.quorate.model.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.testing.property.Discard;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

/** Configuration files as editors and shells save them. */
class FileTextTest {
  private static final String TEXT = "memory: 64\n#Büro €\nname: shop\n";

  @Test
  void marksAndLineEndsOfWindowsAreNoPartOfTheText() {
    String windows = "\ufeff" + TEXT.replace("\n", "\r\n");
    for (Charset charset : List.of(UTF_8, UTF_16LE, UTF_16BE)) {
      FileText file = FileText.of(windows.getBytes(charset));
      assertThat(file.text()).as(charset.name()).isEqualTo(TEXT);
      assertThat(file.notices()).isEmpty();
      assertThat(file.bytes("cores: 2\n" + TEXT + "tags: größer\n"))
          .isEqualTo(
              ("\ufeffcores: 2\n" + TEXT + "tags: größer\n")
                  .replace("\n", "\r\n")
                  .getBytes(charset));
    }
    assertThat(FileText.of("a: 1\rb: 2\r".getBytes(UTF_8)).text()).isEqualTo("a: 1\nb: 2\n");
    assertThat(FileText.of("a: 1\r\r\n\r\nb: 2".getBytes(UTF_8)).text()).isEqualTo("a: 1\n\nb: 2");
  }

  @Test
  void utf16WithoutMarkIsKnownByItsNulBytesAndNamed() {
    for (Charset charset : List.of(UTF_16LE, UTF_16BE)) {
      FileText file = FileText.of(TEXT.getBytes(charset));
      assertThat(file.text()).isEqualTo(TEXT);
      assertThat(file.notices())
          .hasToString(
              "[line 1: from here on the text is UTF-16 without a byte-order mark: save the file"
                  + " as UTF-8]");
    }
    assertThat(FileText.of("\0\0\0a: 1\n".getBytes(UTF_8)).text()).isEqualTo("\0\0\0a: 1\n");
  }

  @Test
  void aLineThatIsNotUtf8IsReadAsWindows1252AndNamed() {
    byte[] file = bytes("#B\u00fcro \u0080\n#\u00c3\u00bc\n\u0081 \u009d\n");
    FileText read = FileText.of(file);
    assertThat(read.text()).isEqualTo("#Büro €\n#ü\n\u0081 \u009d\n");
    assertThat(read.notices())
        .hasToString(
            "[line 1: this line is not UTF-8 and was read as Windows-1252, as were 1 more lines"
                + " below: save the file as UTF-8]");
    assertThat(read.bytes("new\n" + read.text())).isEqualTo(bytes("new\n" + latin1(file)));
  }

  @Test
  void aNewLineIsEncodedAsTheFileIsWhenItReadsBackTheSame() {
    FileText file = FileText.of(bytes("#B\u00fcro\n"));
    assertThat(file.bytes("#Büro\n#Tür €\n")).isEqualTo(bytes("#B\u00fcro\n#T\u00fcr \u0080\n"));
    assertThat(FileText.of(file.bytes("#Büro\n#Ã¼\n")).text()).isEqualTo("#Büro\n#Ã¼\n");
    assertThat(FileText.of(file.bytes("#Büro\n#東京\n")).text()).isEqualTo("#Büro\n#東京\n");
  }

  @Test
  void whatWasAppendedInAnotherEncodingIsReadToo() throws Exception {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    file.write("\ufeffmemory: 64\r\n上海\r\n".getBytes(UTF_16LE));
    file.write("cores: 2\n".getBytes(UTF_8));
    file.write("\ufeff#ü\n".getBytes(UTF_8));
    file.write("name: shop\r\n".getBytes(UTF_16LE));
    FileText read = FileText.of(file.toByteArray());
    assertThat(read.text()).isEqualTo("memory: 64\n上海\ncores: 2\n#ü\nname: shop\n");
    assertThat(read.notices()).extracting(LineNotice::line).containsExactly(5);
    assertThat(FileText.of(read.bytes(read.text() + "tags: a\n")).text())
        .isEqualTo(read.text() + "tags: a\n");
  }

  @Property(tries = 500)
  void unchangedTextGivesTheSameBytes(@ForAll("files") byte[] file) {
    FileText read = FileText.of(file);
    assertThat(read.bytes(read.text())).isEqualTo(file);
    assertThat(read.text().lines().count()).isLessThanOrEqualTo(file.length);
  }

  @Property(tries = 500)
  void aChangedTextIsReadAsItWasWritten(
      @ForAll("files") byte[] file, @ForAll("lines") String added, @ForAll int place) {
    FileText read = FileText.of(file);
    Discard.unless(read.text().indexOf('\0') < 0);
    String[] lines = read.text().split("\n", -1);
    lines[Math.floorMod(place, lines.length)] = added;
    String changed = String.join("\n", lines);
    assertThat(FileText.of(read.bytes(changed)).text()).isEqualTo(changed);
  }

  /** Lines in any encoding, one after the other, and arbitrary bytes. */
  Generator<byte[]> files() {
    Generator<String> parts =
        Generators.of("", "\ufeff", "a: 1", "[x]", "#ü", "€", "\n", "\n", "\r\n", "\t", "上", "\0")
            .list(0, 12)
            .map(list -> String.join("", list));
    Generator<byte[]> whole =
        parts.flatMap(text ->
            Generators.of(UTF_8, UTF_16LE, UTF_16BE, Charset.forName("windows-1252"))
                .map(text::getBytes));
    return Generators.oneOf(
        whole,
        whole.list(0, 3).map(FileTextTest::joined),
        Generators.byteArrays(Generators.bytes(), 0, 40));
  }

  Generator<String> lines() {
    return Generators.of("", "cores: 2", "#größer", "#上海", "#Ã¼", "\tpath /x");
  }

  private static byte[] joined(List<byte[]> parts) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    parts.forEach(all::writeBytes);
    return all.toByteArray();
  }

  private static byte[] bytes(String latin1) {
    return latin1.getBytes(ISO_8859_1);
  }

  private static String latin1(byte[] bytes) {
    return new String(bytes, ISO_8859_1);
  }
}
