package org.quorate.container.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.InvalidInput;
import org.quorate.testing.Checkout;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Generator;
import org.quorate.testing.property.Generators;
import org.quorate.testing.property.Property;

class ContainerOptionTest {
  private static final List<Map.Entry<String, String>> VALID =
      List.copyOf(
          ContainerConfig.parse(Samples.EVERYTHING)
              .without("parent")
              .with("mp4", "local:0.5,mp=/a,mountoptions=noatime;nodev")
              .with("net1", "name=eth1,ip6=2001:db8::2/64,rate=1.5,mtu=1400,trunks=2;3")
              .with("entrypoint", "/bin/sh -c 'a b'")
              .with("env", "A=b")
              .with("description", "Notes: 100%")
              .with("mp5", "/srv,mp=/b,idmap=u:0:5:1;g:0:5:1")
              .with("startup", "order=1,up=2")
              .with("tags", "a;b")
              .with("timezone", "Europe/Paris")
              .values()
              .entrySet());

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          mp0|size=1G,mp=/data//x/,volume=local:8|local:8,mp=/data/x,size=1G
          net0|ip=dhcp,bridge=vmbr0,name=eth0|name=eth0,bridge=vmbr0,ip=dhcp,type=veth
          nameserver|192.0.2.1,192.0.2.2|192.0.2.1 192.0.2.2
          onboot|yes|1
          mp0|/a,mp=a,idmap=u:0:5:1;g:0:5:1|/a,mp=/a,idmap=u:0:5:1;g:0:5:1
          features|''|''
          """)
  void valuesAreStoredInOneForm(String key, String given, String stored) {
    assertThat(ContainerOption.normal(key, given)).isEqualTo(stored);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          memory|15
          tty|7
          hostname|a_b
          timezone|../../etc/shadow
          mp0|local:8
          mp0|local:8,mp=/
          mp0|local:8,mp=/a/../..
          mp0|local:8,mp=/a,mountoptions=suid
          mp0|local:8,mp=/a,idmap=container
          mp0|local:8,mp=/a,idmap=u:1:2
          rootfs|local:8G
          net0|name=lo
          features|nesting
          mp256|local:8,mp=/a
          rootfs|local:8,mp=/a
          net0|bridge=vmbr0
          net0|name=../x
          net0|name=eth0,ip=192.0.2.1
          net0|name=eth0,type=phys
          dev0|/dev/../etc/shadow
          features|mount=a)b
          env|HOME
          lxc.hook.pre-start|/bin/id
          """)
  void anInvalidValueIsRefusedWithItsKey(String key, String value) {
    assertThatThrownBy(() -> ContainerOption.normal(key, value))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining(key);
  }

  @Test
  void theReferenceListsEveryOptionAndProperty() throws IOException {
    String page = Files.readString(Checkout.ROOT.resolve("docs/reference/container-options.md"));
    List<String> names = new ArrayList<>();
    ContainerOption.all()
        .forEach(option -> names.add(option.name() + (option.family() > 0 ? "N" : "")));
    List.of(MountPoint.known("mp0"), ContainerNet.KNOWN, Device.KNOWN, Features.KNOWN)
        .forEach(names::addAll);
    assertThat(
            page.lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1)[1])
                .collect(Collectors.joining()))
        .contains(names.stream().map(name -> "`" + name + "`").toList());
  }

  @Property
  void aValueIsRefusedOrStoredStablyAndSetsNothingElse(
      @ForAll("options") Map.Entry<String, String> option) {
    String key = option.getKey();
    String stored;
    try {
      stored = ContainerOption.normal(key, option.getValue());
    } catch (InvalidInput refused) {
      assertThat(refused.getMessage()).isNotBlank();
      return;
    }
    ContainerConfig written;
    try {
      written = ContainerConfig.empty().withOption(key, stored);
    } catch (InvalidInput late) {
      throw new AssertionError("accepted, but cannot be stored", late);
    }
    ContainerConfig read = ContainerConfig.parse(written.bytes());
    assertThat(ContainerOption.normal(key, stored)).isEqualTo(stored);
    assertThat(read.problems()).isEmpty();
    assertThat(read.invalidOptions()).isEmpty();
    assertThat(read.values()).isEqualTo(written.values());
    assertThat(read.values().keySet()).isSubsetOf(key);
    assertThat(read.rawLines()).allMatch(RootOnly::isHarmless);
  }

  Generator<Map.Entry<String, String>> options() {
    return Generators.randoms()
        .map(random -> {
          Map.Entry<String, String> option = VALID.get(random.nextInt(VALID.size()));
          return Map.entry(option.getKey(), Damage.to(option.getValue(), random));
        });
  }
}
