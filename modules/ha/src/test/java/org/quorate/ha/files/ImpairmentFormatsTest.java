package org.quorate.ha.files;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.impairment.Facility;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.ImpairmentReport;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.ha.situation.GuestText;
import org.quorate.model.Message;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** The published report, the settings, and what a guest's configuration says about its needs. */
class ImpairmentFormatsTest {
  private static final Facility NAS = Facility.storage("nas");

  @Test
  void earlierReleasesExchangeUnreachableStoragesWithThisOne() {
    ImpairmentReport old = parse("{\"away\":{\"nas\":130}}");
    assertThat(old.impairments())
        .containsExactly(new Impairment(NAS, Impairment.Stage.CONFIRMED, 130, ""));
    assertThat(old.monitors(Facility.storage("other"))).isTrue();
    assertThat(old.monitors(Facility.uplink("vmbr0"))).isFalse();

    var report =
        new ImpairmentReport(
            old.impairments(),
            Set.of(Facility.uplink("vmbr0")),
            true,
            Stream.of(SensorNote.Kind.values()).map(kind -> new SensorNote(kind, "note")).toList(),
            false,
            true);
    assertThat(ImpairmentJson.text(report)).contains("\"away\":{\"nas\":130}");
    assertThat(parse(ImpairmentJson.text(report))).isEqualTo(report);
    assertThat(ImpairmentJson.text(ImpairmentReport.of(List.of(), Set.of())))
        .as("with unknown storages")
        .doesNotContain("away");
  }

  @Test
  void aReportAboutEveryVlanFitsIntoAStatusValue() {
    List<Impairment> all =
        IntStream.range(0, 4094)
            .mapToObj(vlan ->
                new Impairment(
                    Facility.uplink("vnet" + vlan), Impairment.Stage.CONFIRMED, 10, "no carrier"))
            .toList();
    String text = ImpairmentJson.text(ImpairmentReport.of(all, Set.of(NAS)));
    assertThat(text).hasSizeLessThan(32_768);
    assertThat(parse(text).impairments()).hasSizeGreaterThan(700);
  }

  @Property(tries = 200)
  void anyFieldsAreRead(@ForAll String text, @ForAll long number) {
    String quoted = Json.object().put("t", text).get("t").toString();
    String value =
        "{\"impaired\":{\"uplink\":[[%1$s,%1$s,%2$d,%1$s],%2$d],\"storage\":%1$s},\"working\":%2$d,\"notes\":[{},%1$s]}";
    assertThat(parse(value.formatted(quoted, number)).impairments())
        .allSatisfy(one -> assertThat(one.phrase().text()).doesNotContain("\n"));
    for (ImpairmentOption option : ImpairmentOption.values()) {
      var settings =
          ImpairmentSettings.parse("%s=%d,%1$s=%3$s".formatted(option.key(), number, text));
      assertThat(option.problem(settings.get(option))).isEmpty();
    }
  }

  @Test
  void anInvalidOptionDisablesOnlyItself() {
    var settings =
        ImpairmentSettings.parse("Uplink = Migrate , storage=move,uplink-grace=0,what,\r");
    assertThat(settings.values()).containsExactly(Map.entry(ImpairmentOption.UPLINK, "migrate"));
    assertThat(settings.problems())
        .map(Message::text)
        .hasSize(3)
        .contains("'move' is not a valid value for storage: use report or relocate");
    assertThat(ImpairmentSettings.parse(ImpairmentSettings.RECOMMENDED).problems())
        .map(Message::text)
        .isEmpty();
  }

  @Test
  void withoutSettingsEverythingIsOnlyReported() {
    var settings = ImpairmentSettings.parse("");
    assertThat(ImpairmentKind.values())
        .extracting(settings::action)
        .containsOnly(ImpairmentAction.REPORT);
    assertThat(ImpairmentKind.values())
        .extracting(settings::graceSeconds)
        .containsExactly(120, 10, 90, 0, 300);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "scsi0: nas:100/a.raw\nide2: iso:x,media=cdrom\nide0: ci:cloudinit,media=cdrom\nunused0: old:x\nnet0: virtio=02:00:00:00:00:01,bridge=vmbr0,tag=7\nnet1: e1000,bridge=vmbr1,link_down=1\nnet2: virtio\n[snap]\nnet3: virtio,bridge=vmbr3\n",
        "rootfs: nas:100/a.raw,size=1G\nnet0: name=eth0,bridge=vmbr0,ip=dhcp\n"
      })
  void aGuestNeedsItsDisksAndItsConnectedBridges(String config) {
    assertThat(GuestText.needs(config)).containsExactlyInAnyOrder(NAS, Facility.uplink("vmbr0"));
  }

  private static ImpairmentReport parse(String text) {
    return ImpairmentJson.parse(text.getBytes(UTF_8)).orElseThrow();
  }
}
