package org.quorate.container.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.commons.codec.digest.DigestUtils;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.rootfs.GuestRoot;
import org.quorate.container.rootfs.Tar;
import org.quorate.container.rootfs.TestRoot;
import org.quorate.container.rootfs.UnpackOptions;
import org.quorate.guest.config.RawLine;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Finds an image in its archive, and turns its settings into options. */
class OciImageTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final byte[] LAYER = new Tar().file("app", "content").bytes();

  private Path archive;
  private TestRoot guest;

  @BeforeEach
  void createRoot(@TempDir Path directory) throws IOException {
    archive = directory.resolve("image.tar");
    guest = new TestRoot(directory);
    guest.write("/etc/passwd", "root:x:0:0::/root:/bin/sh\nnginx:x:101:102::/:/bin/false\n");
    guest.write("/etc/group", "www:x:33:\n");
  }

  private Optional<OciLayout> layout(byte[] bytes) throws IOException {
    return OciLayout.read(Files.write(archive, bytes), UnpackOptions.TEMPLATE);
  }

  private OciImage verified(byte[] bytes, String arch) throws IOException {
    OciLayout layout = layout(bytes).orElseThrow();
    OciImage image = OciImage.of(layout, arch);
    for (JsonNode layer : image.layers()) {
      layout.verify(layer);
    }
    return image;
  }

  private ContainerConfig applied(String settings, String given) throws IOException {
    ContainerConfig config = guest.config(given);
    try (GuestRoot files = GuestRoot.open(guest.root, config)) {
      return OciSettings.apply(
          JSON.readTree("{\"architecture\":\"arm\",\"config\":" + settings + "}"), config, files);
    }
  }

  @Test
  void aRootFileSystemIsNoImage() throws IOException {
    assertThat(layout(new Tar().file("manifest.json", "[]").file("etc/hosts", "").bytes()))
        .isEmpty();
    assertThat(layout(new Tar().bytes())).isEmpty();
  }

  @Test
  void aNestedIndexYieldsTheContainersArchitecture() throws IOException {
    ImageArchive image = new ImageArchive();
    String platform = ",\"platform\":{\"os\":\"linux\",\"architecture\":\"%s\"}";
    String arm = image.manifest("{}", LAYER) + platform.formatted("arm64");
    String x86 = image.manifest("{}", LAYER, LAYER) + platform.formatted("amd64");
    byte[] bytes = image.index(image.blob(ImageArchive.indexOf(arm, x86))).bytes();
    assertThat(verified(bytes, "arm64").layers()).hasSize(1);
    assertThat(verified(bytes, "amd64").layers()).hasSize(2);
    assertThatThrownBy(() -> verified(bytes, "i386"))
        .hasMessageContaining("no manifest for linux/i386");
  }

  @ParameterizedTest
  @ValueSource(strings = {"content", "\"/app\""})
  void aChangedLayerOrConfigurationIsRefusedInBothLayouts(String part) throws IOException {
    for (Tar tar :
        List.of(ImageArchive.oci(ImageArchive.SETTINGS, LAYER), ImageArchive.docker(LAYER))) {
      assertThat(verified(tar.bytes(), "amd64").layers()).hasSize(1);
      byte[] changed = tar.bytes();
      changed[new String(changed, ISO_8859_1).indexOf(part) + 2] ^= 1;
      assertThatThrownBy(() -> verified(changed, "amd64"))
          .hasMessageContaining("does not match its digest");
    }
  }

  @Test
  void podmansLayersAreNamedAfterTheirDigests() throws IOException {
    String layer = DigestUtils.sha256Hex(LAYER) + ".tar";
    String config = DigestUtils.sha256Hex("{}") + ".json";
    Tar tar =
        new Tar()
            .file(layer, LAYER)
            .file(config, "{}")
            .file(
                "manifest.json",
                "[{\"Config\":\"%s\",\"Layers\":[\"%s\"]}]".formatted(config, layer));
    assertThat(verified(tar.bytes(), "amd64").layers()).hasSize(1);
  }

  @Test
  void unusableImagesSayWhy() throws IOException {
    byte[][] many = new byte[257][];
    Arrays.fill(many, LAYER);
    Map<String, byte[]> reasons =
        Map.of(
            "1 to 256 layers", ImageArchive.oci("{}", many).bytes(),
            "not for Linux", ImageArchive.oci("{\"os\":\"windows\"}", LAYER).bytes(),
            "not valid JSON", ImageArchive.oci("[".repeat(100_000), LAYER).bytes(),
            "4 MiB", ImageArchive.oci(" ".repeat(5 << 20), LAYER).bytes(),
            "only its layers may be", ImageArchive.oci("{}", LAYER).gzip(),
            "is not a SHA-256",
                new ImageArchive().index("\"digest\":\"sha256:../../host/file\"").bytes(),
            "is missing",
                new ImageArchive().index("\"digest\":\"sha256:" + "0".repeat(64) + '"').bytes());
    reasons.forEach((reason, bytes) ->
        assertThatThrownBy(() -> verified(bytes, "amd64")).hasMessageContaining(reason));
  }

  @Test
  void theImagesSettingsBecomeOptions() throws IOException {
    ContainerConfig config =
        applied(
            """
            {"Entrypoint":["/start.sh"],"Cmd":["nginx","-g","daemon off;"],"Env":["PATH=/bin","A=b c"],
             "WorkingDir":"/srv/www","User":"nginx:www","StopSignal":"QUIT"}\
            """,
            "net0: name=eth0,ip=dhcp");
    assertThat(config.text().lines())
        .contains(
            "arch: armhf",
            "cmode: console",
            "entrypoint: /start.sh nginx -g 'daemon off;'",
            "lxc.environment.runtime: A=b c",
            "lxc.init.cwd: /srv/www",
            "lxc.init.uid: 101",
            "lxc.init.gid: 33",
            "lxc.signal.halt: SIGQUIT");
    assertThat(config.nets().getFirst().hostManaged()).isTrue();
    assertThat(guest.at("/srv/www")).isDirectory();
  }

  @Test
  void theUsersOptionsWinAndNullIsAbsent() throws IOException {
    ContainerConfig config =
        applied(
            "{\"Cmd\":[\"a\\nb\"],\"Env\":[\"A=image\",\"B=image\"],\"User\":null,\"WorkingDir\":null,\"StopSignal\":null}",
            "entrypoint: /mine\ncmode: shell\nnet0: name=eth0,host-managed=0\nlxc.environment.runtime: A=user");
    assertThat(config.text())
        .contains("entrypoint: /mine", "cmode: shell", "host-managed=0", "halt: SIGTERM")
        .doesNotContain("lxc.init");
    assertThat(config.environment()).containsExactly("A=user", "B=image");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"Env\":[\"A=b\\nlxc.hook.pre-start: /x\"]}",
        "{\"Env\":[\"FROM_THE_HOST\"]}",
        "{\"Cmd\":[\"a\\nhookscript: x\"]}",
        "{\"WorkingDir\":\"/a\\nlxc.idmap:\"}",
        "{\"User\":\"nobody\"}",
        "{\"StopSignal\":\"9\\nlxc.idmap:\"}"
      })
  void anImageCannotAddLinesOfItsOwn(String settings) {
    assertThatThrownBy(() -> applied(settings, ""))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("OCI image");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Env", "Cmd"})
  void anImageHasTheLimitsOfTheOptions(String field) {
    String settings = JSON.writeValueAsString(Map.of(field, List.of("A=" + "b".repeat(1 << 16))));
    assertThatThrownBy(() -> applied(settings, ""))
        .isInstanceOf(IOException.class)
        .hasMessageContainingAll("OCI image", "longer than 65536 characters");
  }

  @Property
  void anySettingsYieldAValidFileWithOnlyKnownKeys(
      @ForAll("texts") String text, @ForAll("fields") String field) {
    Object value = field.matches("Env|Cmd") ? List.of(text) : text;
    try {
      ContainerConfig config = applied(JSON.writeValueAsString(Map.of(field, value)), "");
      ContainerConfig read = ContainerConfig.parse(config.bytes());
      assertThat(read.problems()).isEmpty();
      assertThat(read.invalidOptions())
          .map(Message::text)
          .noneMatch(problem -> !problem.contains("rootfs"));
      assertThat(read.values().keySet()).isSubsetOf("arch", "cmode", "entrypoint", "unprivileged");
      assertThat(read.rawLines())
          .extracting(RawLine::key)
          .isSubsetOf(
              "lxc.idmap",
              "lxc.environment.runtime",
              "lxc.init.cwd",
              "lxc.init.uid",
              "lxc.init.gid",
              "lxc.signal.halt");
      assertThat(read.idMap()).isEqualTo(guest.config("").idMap());
    } catch (IOException | InvalidInput refused) {
      assertThat(refused.getMessage()).isNotBlank().doesNotContain("\n");
    }
  }

  Generator<String> fields() {
    return Generators.of("Env", "Cmd", "WorkingDir", "User", "StopSignal");
  }

  Generator<String> texts() {
    return Generators.oneOf(
            Generators.of(
                "A=",
                "/",
                "..",
                "\n",
                "\r",
                "\u2028",
                "\u0085",
                "lxc.idmap: ",
                "[x]",
                "'",
                "\"",
                " ",
                ":",
                "1",
                "nginx"),
            Generators.strings(0, 2))
        .list(0, 5)
        .map(parts -> String.join("", parts));
  }

  @Property(tries = 500)
  void anyJsonYieldsAnImageOrARefusal(@ForAll("documents") String json) {
    ImageArchive image = new ImageArchive();
    for (Tar tar :
        List.of(
            image.index(image.blob(json)),
            ImageArchive.oci(json, LAYER),
            new Tar().file("manifest.json", json))) {
      try {
        assertThat(verified(tar.bytes(), "amd64").layers()).hasSize(1);
      } catch (IOException refused) {
        assertThat(refused).hasMessageStartingWith("cannot use the OCI image");
      }
    }
  }

  Generator<String> documents() {
    Generator<String> values =
        Generators.of(
            "null", "1e999", "[]", "{}", "\"linux\"", "\"sha256:" + "0".repeat(64) + '"', "", "{");
    Generator<String> keys =
        Generators.of(
            "manifests",
            "layers",
            "config",
            "digest",
            "size",
            "platform",
            "os",
            "architecture",
            "Config",
            "Layers");
    for (int depth = 0; depth < 4; depth++) {
      Generator<String> inner = values;
      Generator<String> member = keys.flatMap(key -> inner.map(value -> '"' + key + "\":" + value));
      values =
          Generators.oneOf(
              inner,
              inner.list(1, 2).map(List::toString),
              member.list(1, 3).map(all -> "{" + String.join(",", all) + "}"));
    }
    return values;
  }
}
