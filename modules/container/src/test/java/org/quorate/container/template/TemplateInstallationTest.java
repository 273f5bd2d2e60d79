package org.quorate.container.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.rootfs.ArchiveLimits;
import org.quorate.container.rootfs.Tar;
import org.quorate.container.rootfs.TestRoot;
import org.quorate.container.rootfs.UnpackOptions;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;

/** Fills a root directory from templates and images. */
@Tag(Suite.CONTAINERS)
class TemplateInstallationTest {
  private Path archive;
  private TestRoot guest;

  @BeforeEach
  void createRoot(@TempDir Path directory) throws IOException {
    archive = directory.resolve("template.tar");
    guest = new TestRoot(directory);
  }

  @AfterEach
  void theHostIsUntouched() throws IOException {
    guest.assertHostUntouched();
  }

  private ContainerConfig install(byte[] bytes, UnpackOptions options) throws Exception {
    return TemplateInstallation.install(
        Files.write(archive, bytes), guest.root, guest.owned(true), options, guest);
  }

  @Test
  void aTemplateGivesItsTypeAndArchitecture() throws Exception {
    ContainerConfig config =
        install(Files.readAllBytes(BusyboxTemplate.archive()), UnpackOptions.TEMPLATE);
    assertThat(config.values())
        .containsEntry("arch", "amd64")
        .containsKey("ostype")
        .doesNotContainKey("entrypoint");
    assertThat(Files.getAttribute(guest.at("/etc"), "unix:uid")).isEqualTo(100_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void layersAreFlattenedWithTheirWhiteouts(boolean oci) throws Exception {
    Tar base =
        new Tar()
            .file("etc/alpine-release", "3.22")
            .file("gone/deep/F\u0151tan\u00fas\u00edtv\u00e1ny", "1")
            .file("opaque/old", "1")
            .file("changed", "1")
            .file("becomes-file/a", "1")
            .file("becomes-directory", "1")
            .file("again", "1");
    Tar upper =
        new Tar()
            .file(".wh.gone", "")
            .file("opaque/new", "2")
            .file("opaque/.wh..wh..opq", "")
            .file("changed", "2")
            .file("becomes-file", "2")
            .directory("becomes-directory")
            .file("becomes-directory/a", "2")
            .file("again", "2")
            .file(".wh.again", "")
            .file(".wh.never-there", "")
            .hardLink("hard", "etc/alpine-release");
    byte[] empty = new Tar().bytes();
    Tar image =
        oci
            ? ImageArchive.oci(ImageArchive.SETTINGS, base.gzip(), empty, upper.bytes())
            : ImageArchive.docker(base.bytes(), empty, upper.bytes(), empty);
    ContainerConfig config = install(image.bytes(), UnpackOptions.TEMPLATE);
    assertThat(guest.files())
        .containsExactly(
            "/again",
            "/becomes-directory/a",
            "/becomes-file",
            "/changed",
            "/etc/alpine-release",
            "/hard",
            "/opaque/new");
    assertThat(guest.read("/changed") + guest.read("/again")).isEqualTo("22");
    assertThat(guest.at("/gone")).doesNotExist();
    assertThat(guest.at("/proc")).isDirectory();
    assertThat(config.values())
        .containsEntry("entrypoint", "/app")
        .containsEntry("ostype", "alpine");
  }

  @Test
  void aLayerCannotUseTheLinksOfALowerOneToReachTheHost() throws Exception {
    Tar links = new Tar().link("absolute", guest.host).link("relative", "../host");
    Tar upper = new Tar();
    for (String link : List.of("absolute", "relative")) {
      upper
          .file(link + "/.wh.file", "")
          .file(link + "/.wh..wh..opq", "")
          .file(link + "/new", "x")
          .hardLink(link + "-hard", link + "/file");
    }
    install(
        ImageArchive.oci("{}", links.bytes(), upper.bytes()).bytes(),
        UnpackOptions.TEMPLATE.ignoringErrors(true));
    assertThat(guest.files()).containsExactly("/absolute", "/relative");
  }

  @ParameterizedTest
  @ValueSource(strings = {".wh...", ".wh..", ".wh.", "../host/.wh.file"})
  void aWhiteoutOfTheRootOrItsParentIsRefused(String name) {
    Tar image =
        ImageArchive.oci(
            "{}", new Tar().file("kept", "x").bytes(), new Tar().file(name, "").bytes());
    assertThatThrownBy(() -> install(image.bytes(), UnpackOptions.TEMPLATE))
        .isInstanceOf(IOException.class);
    assertThat(guest.at("/kept")).exists();
  }

  @Test
  void aLayerWithAWrongDigestIsNotUnpacked() {
    byte[] image = ImageArchive.oci("{}", new Tar().file("app", "content").bytes()).bytes();
    image[new String(image, ISO_8859_1).indexOf("content")] ^= 1;
    assertThatThrownBy(() -> install(image, UnpackOptions.TEMPLATE))
        .hasMessageContaining("does not match its digest");
    assertThat(guest.root).isEmptyDirectory();
  }

  @Test
  void aTemplatePastALimitIsRefusedBeforeAFileIsWritten() throws IOException {
    Tar many = new Tar();
    for (int i = 0; i < 1001; i++) {
      many.file("file" + i, "");
    }
    Map<String, byte[]> reasons =
        Map.of(
            "more than 1000 entries", many.gzip(),
            "200 times its size",
                new Tar().file("first", "x").file("zeros", new byte[16 << 20]).gzip(),
            "expands to more than 64",
                new Tar().file("first", "x").header("huge", '0', 1L << 30, "").bytes(),
            "leads out of the root", new Tar().file("first", "x").file("../new", "x").bytes());
    UnpackOptions options =
        UnpackOptions.TEMPLATE
            .within(new ArchiveLimits(1000, 64 << 20, 200, 1 << 20))
            .ignoringErrors(true);
    reasons.forEach((reason, bytes) ->
        assertThatThrownBy(() -> install(bytes, options)).hasMessageContaining(reason));
    assertThat(guest.root).isEmptyDirectory();
  }

  @Test
  void theLimitsApplyToAllLayersTogether() {
    Tar layer = new Tar();
    for (int i = 0; i < 15; i++) {
      layer.file("file" + i, "");
    }
    UnpackOptions options =
        UnpackOptions.TEMPLATE.within(new ArchiveLimits(20, 64 << 20, 200, 1 << 20));
    assertThatThrownBy(
            () -> install(ImageArchive.oci("{}", layer.bytes(), layer.bytes()).bytes(), options))
        .hasMessageContaining("more than 20 entries");
  }
}
