package org.quorate.host.network;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.Refused;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** A change alters what was asked for, where it stands, and nothing else; or it is refused. */
class NetworkEditorTest {
  private static final String NETMASK_LINE =
      """
      auto vmbr0
      iface vmbr0 inet static
          address 192.0.2.7
          netmask 255.255.0.0
          gateway 192.0.2.1
          bridge_ports eno1

      """;

  /**
   * A setting, its new value, and the lines that may change with it.
   *
   * @param shown what the API shows afterwards, if that is not the value
   */
  private record Edit(String key, String value, String lines, String shown) {
    Edit(String key, String value, String lines) {
      this(key, value, lines, value);
    }
  }

  private static final String FOUR = "address +(192\\.0\\.2\\.7|10\\.).*|netmask 255.*";
  private static final String SIX = "address 2001:db8::[79]\\b.*|netmask 64";
  private static final List<Edit> EDITS =
      List.of(
          new Edit("cidr", "10.0.0.9/8", FOUR),
          new Edit("cidr6", "2001:db8::9/48", SIX),
          new Edit("gateway", "10.0.0.1", "gateway [0-9.]+"),
          new Edit("gateway", "", "gateway [0-9.]+"),
          new Edit("gateway6", "fe80::9", "gateway .*:.*"),
          new Edit("gateway6", "", "gateway .*:.*"),
          new Edit("mtu", "9000", "mtu .*"),
          new Edit("mtu", "", "mtu .*"),
          new Edit("bridge_ports", "eno7,eno8", "bridge.ports eno[127].*", "eno7 eno8"),
          new Edit("bridge_vlan_aware", "1", "bridge.vlan.aware .*"),
          new Edit("autostart", "1", "auto vmbr0"),
          new Edit("autostart", "", "(auto|allow-hotplug) (lo|vmbr0).*"),
          new Edit("comments", "new\nnote", "#(own|new|note)", "new\nnote\n"),
          new Edit("comments6", "six", "#(own6|six)", "six\n"),
          new Edit("comments", "", "#own"));

  @TempDir Path root;

  private Path host(String text) throws IOException {
    Path directory = Files.createDirectories(root.resolve("etc/network"));
    Files.deleteIfExists(directory.resolve("interfaces.new"));
    return Files.writeString(directory.resolve("interfaces"), text, ISO_8859_1);
  }

  private String changed(String text, String... pairs) throws IOException {
    Path file = host(text);
    Map<String, String> settings = new HashMap<>(Map.of("type", "bridge"));
    for (int i = 0; i < pairs.length; i += 2) {
      settings.put(pairs[i], pairs[i + 1]);
    }
    new NetworkEditor(new NetworkFiles(root)).update("vmbr0", settings, List.of());
    Path staged = file.resolveSibling("interfaces.new");
    return Files.readString(Files.exists(staged) ? staged : file, ISO_8859_1);
  }

  private static Map<String, Object> bridge(String text) {
    return requireNonNull(NetworkInterfaces.read(text).get("vmbr0"));
  }

  private static InterfacesText applied(String text, Map<String, String> settings) {
    return InterfaceChange.of("vmbr0", settings, List.of()).applied(InterfacesText.parse(text), "");
  }

  @Test
  void anAddressKeepsItsNetmaskAndANetmaskItsAddress() throws IOException {
    assertThat(changed(NETMASK_LINE, "address", "192.0.2.8"))
        .isEqualTo(NETMASK_LINE.replace(".7", ".8"));
    assertThat(bridge(changed(NETMASK_LINE, "netmask", "255.255.255.0")))
        .containsEntry("cidr", "192.0.2.7/24");
    assertThat(bridge(changed(NETMASK_LINE, "cidr", "192.0.2.7/16", "address", "192.0.2.8")))
        .containsEntry("cidr", "192.0.2.8/16");
  }

  @Test
  void anIncompleteOrInvalidSettingIsRefused() {
    for (String mask : List.of("255.0.255.0", "33", "256.0.0.0", "")) {
      assertThatThrownBy(() -> changed(NETMASK_LINE, "netmask", mask)).isInstanceOf(Refused.class);
    }
    for (String key : List.of("address", "netmask", "comments")) {
      String value = key.equals("comments") ? "C:\\" : "255.0.0.0";
      assertThatThrownBy(() -> changed("iface vmbr0 inet dhcp\n", key, value))
          .isInstanceOf(Refused.class);
    }
  }

  @Test
  void aHeadWithoutFamilyStaysTheOnlyStanza() throws IOException {
    String text = "iface vmbr0\n\taddress 192.0.2.7/24\n\tbridge-ports a\n\tbridge-vlan-aware on\n";
    assertThat(bridge(text))
        .containsEntry("bridge_vlan_aware", 1)
        .containsEntry("method", "static");
    assertThat(changed(text, "cidr", "192.0.2.8/24")).isEqualTo(text.replace(".7", ".8"));
  }

  @Test
  void onlyTheFirstAddressOfAFamilyIsShownChangedAndRemoved() throws IOException {
    String first = "\taddress 192.0.2.7/24\n";
    String six = "\taddress 2001:db8::7/64\n";
    String text = "iface vmbr0 inet static\n" + first + "\taddress 198.51.100.9/24\n" + six;
    assertThat(bridge(text))
        .containsEntry("cidr", "192.0.2.7/24")
        .containsEntry("cidr6", "2001:db8::7/64");
    assertThat(changed(text, "cidr", "192.0.2.8/24")).isEqualTo(text.replace("2.7", "2.8"));
    assertThat(changed(text, "cidr", "")).isEqualTo(text.replace(first, ""));
    assertThat(changed(text, "cidr6", "")).isEqualTo(text.replace(six, ""));
  }

  @Test
  void aStanzaGoesWithItsLastAddressOnlyIfNothingElseIsInIt() throws IOException {
    String both = changed(NETMASK_LINE, "cidr6", "2001:db8::7/64", "gateway6", "fe80::1");
    assertThat(changed(both, "cidr6", "", "gateway6", "")).isEqualTo(NETMASK_LINE);
    assertThat(changed(both.stripTrailing() + "\n\tup true\n", "cidr6", "", "gateway6", ""))
        .endsWith("iface vmbr0 inet6 manual\n\tup true\n");
    assertThat(changed("iface vmbr0 inet dhcp\n", "cidr", "")).isEqualTo("iface vmbr0 inet dhcp\n");
  }

  @Test
  void otherLinesKeepTheirBytes() throws IOException {
    String text = ("# B\u00fcro\n" + NETMASK_LINE).replace("\n", "\r\n");
    assertThat(changed(text, "gateway", "192.0.2.2")).isEqualTo(text.replace("2.1", "2.2"));
  }

  @Test
  void anInterfaceOfAnIncludedFileIsRefused() throws IOException {
    Path more = Files.createDirectories(root.resolve("etc/network/more"));
    Files.writeString(more.resolve("bridge"), NETMASK_LINE);
    for (String line : List.of("source /etc/network/more/*", "source-directory more")) {
      assertThatThrownBy(() -> changed(line + "\n", "mtu", "9000"))
          .hasMessageContaining("configured in /etc/network/more/bridge");
    }
    NetworkEditor editor = new NetworkEditor(new NetworkFiles(root));
    assertThatThrownBy(() -> editor.remove("vmbr0")).hasMessageContaining("configured in");
    assertThatThrownBy(() -> editor.create("vmbr0", Map.of())).isInstanceOf(Refused.class);
    assertThatThrownBy(() -> editor.create("vmbr1", Map.of("bridge_ports", "eno1")))
        .isInstanceOf(Refused.class);
  }

  @Property(tries = 70, soakTries = 200)
  void oneSettingChangesAndEveryOtherLineStays(@ForAll long seed) {
    String before = file(new Random(seed));
    for (Edit edit : EDITS) {
      String after = applied(before, Map.of(edit.key(), edit.value())).text();
      String story = edit + "\n" + before + "----\n" + after;
      assertThat(bridge(after).getOrDefault(edit.key(), "")).as(story).hasToString(edit.shown());
      assertThat(otherSettings(after, edit)).as(story).isEqualTo(otherSettings(before, edit));
      assertThat(otherLines(after, edit)).as(story).isEqualTo(otherLines(before, edit));
      if (bridge(before).containsKey(edit.key())) {
        assertThat(heads(after)).as(story).isEqualTo(heads(before));
      }
    }
  }

  @Property
  void aFormThatIsSentBackChangesNothing(@ForAll long seed) {
    String text = file(new Random(seed));
    Map<String, String> form = new HashMap<>(Map.of("type", "bridge"));
    bridge(text).forEach((key, value) -> form.put(key, value.toString()));
    assertThat(applied(text, form).text()).isEqualTo(text);
  }

  @Property
  void aRemovedInterfaceLeavesNoLineAndTakesNoOther(@ForAll long seed) {
    String before = file(new Random(seed));
    String after = InterfacesText.parse(before).without("vmbr0").text();
    Map<String, Map<String, Object>> others = NetworkInterfaces.read(before);
    others.remove("vmbr0");
    assertThat(NetworkInterfaces.read(after)).as(before).isEqualTo(others);
    assertThat(after).doesNotContain("vmbr0", "address", "echo");
  }

  @Property(tries = 300)
  void anyTextCanBeReadAndChanged(@ForAll String text) {
    String odd = "iface vmbr0 " + text + "\n" + text + "\nup true\n";
    assertThat(bridge(applied(odd, Map.of("mtu", "9000")).text())).containsEntry("mtu", "9000");
  }

  private static Map<String, Map<String, Object>> otherSettings(String text, Edit edit) {
    Map<String, Map<String, Object>> all = NetworkInterfaces.read(text);
    String end = edit.key().endsWith("6") ? "6" : "";
    List<String> own = new ArrayList<>(List.of(edit.key()));
    if (edit.key().startsWith("cidr")) {
      own.addAll(List.of("address" + end, "netmask" + end, "method" + end));
    } else if (!end.isEmpty()) {
      own.add("method6"); // it may get its first IPv6 stanza
    }
    own.forEach(requireNonNull(all.get("vmbr0"))::remove);
    return all;
  }

  private static List<String> otherLines(String text, Edit edit) {
    Pattern own = Pattern.compile("|iface vmbr0.*|" + edit.lines());
    return text.lines().filter(line -> !own.matcher(line.strip()).matches()).toList();
  }

  private static List<String> heads(String text) {
    return text.lines().filter(line -> line.startsWith("iface")).toList();
  }

  /** A file with the bridge vmbr0 between two other interfaces, in one of the common forms. */
  private static String file(Random random) {
    String indent = any(random, "\t", "    ", "");
    String gap = any(random, "\n", "");
    String dash = any(random, "-", "_");
    String four =
        any(
            random,
            "",
            "address 192.0.2.7/24",
            "address   192.0.2.7\nnetmask 255.255.0.0",
            "address 192.0.2.7/24\naddress 198.51.100.7/24",
            "address 192.0.2.7\naddress 198.51.100.7\nnetmask 255.255.0.0");
    String six =
        any(random, "address 2001:db8::7/64", "address 2001:db8::7/64\naddress 2001:db8::8/64");
    int sixForm = random.nextInt(3);
    String mtu = any(random, "", "mtu 1500");
    List<String> options =
        new ArrayList<>(
            List.of(
                four,
                any(random, "", "gateway 192.0.2.1"),
                any(random, "bridge-ports eno1", "bridge-ports eno1\nbridge-ports eno2")
                    .replace("-", dash),
                any(random, "", "bridge-vlan-aware on", "bridge-vlan-aware no").replace("-", dash),
                any(random, "", "#mtu 1400\nbridge-fd 0"),
                sixForm == 1 ? six + any(random, "", "\ngateway fe80::1") : "",
                sixForm == 2 ? "" : mtu,
                "post-up echo \\\n  kept"));
    Collections.shuffle(options, random);
    String method = four.isEmpty() ? any(random, "manual", "dhcp") : "static";
    StringBuilder text = new StringBuilder(any(random, "auto lo\n", "auto lo vmbr0\n"));
    text.append("iface lo inet loopback\n").append(gap).append(any(random, "", "# above\n"));
    text.append(any(random, "", "auto vmbr0\n", "allow-hotplug vmbr0\n"));
    text.append("iface vmbr0").append(any(random, "", " inet", " inet " + method)).append('\n');
    text.append(indented(options, indent)).append(any(random, gap, "#own\n\n"));
    if (sixForm == 2) {
      String address = any(random, six, "address 2001:db8::7\nnetmask 64");
      text.append("iface vmbr0 inet6 static\n");
      text.append(indented(List.of(address, mtu, any(random, "", "gateway fe80::1")), indent));
      text.append(any(random, gap, "#own6\n\n"));
    }
    if (!four.isEmpty() && random.nextBoolean()) {
      text.append("iface vmbr0 inet static\n\taddress 203.0.113.7/24\n").append(gap);
    }
    return text + any(random, "", "# the next one\n") + "auto eno9\niface eno9 inet manual\n";
  }

  private static String indented(List<String> options, String indent) {
    StringBuilder text = new StringBuilder();
    options.stream().flatMap(String::lines).forEach(line -> text.append(indent + line + "\n"));
    return text.toString();
  }

  private static String any(Random random, String... choices) {
    return choices[random.nextInt(choices.length)];
  }
}
