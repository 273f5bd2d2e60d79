package org.quorate.firewall.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.firewall.config.Samples.file;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.firewall.rules.GuestInterface;

/** Which lines make a file invalid, and which only have no effect. */
class FileProblemsTest {
  private final RuleResolver resolver = Samples.resolver(Samples.CLUSTER);

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      textBlock =
          """
          IM ACCEPT ~ type
          IN ~ action
          IN ALLOW ~ action
          IN SSH(ACCEPT ~ action
          IN SHH(ACCEPT) ~ unknown macro 'SHH'
          IN SSH(ACCEPT) -dport 2222 ~ does not include
          IN SSH(ACCEPT) -p udp ~ does not include
          IN Ping(ACCEPT) -dport 8 ~ does not include
          IN ACCEPT -dport 22 ~ requires one of the protocols
          IN ACCEPT -p gre -sport 22 ~ requires one of the protocols
          IN ACCEPT -p tcp -icmp-type 8 ~ requires one of the protocols
          IN ACCEPT -p icmp -icmp-type 8 -dport 0 ~ requires one of the protocols
          IN ACCEPT -p icmp -icmp-type packet-too-big ~ not an ICMP type
          IN ACCEPT -p 256 ~ not a protocol
          IN ACCEPT -p tcp -dport 65536 ~ not a port
          IN ACCEPT -p tcp -dport 90:80 ~ not a port
          IN ACCEPT -p tcp -dport 80-90 ~ not a port
          IN ACCEPT -p tcp -dport 80, 443 ~ cannot read '443'
          IN ACCEPT -p tcp -p udp ~ cannot read '-p udp'
          IN ACCEPT -source ~ cannot read '-source'
          IN ACCEPT -src 10.0.0.1 ~ cannot read
          IN ACCEPT -source 10.0.0 ~ not valid here
          IN ACCEPT -source 10.0.0.1,::1 ~ mixes IPv4 and IPv6
          IN ACCEPT -source nobody ~ no such alias 'nobody'
          IN ACCEPT -source guest/gateway ~ no such alias
          IN ACCEPT -dest +gateway ~ no such IPSet
          IN ACCEPT -dest +sdn/net-all ~ SDN
          IN ACCEPT -i eth0 ~ such as net0
          IN ACCEPT -log loud ~ not one of
          GROUP mail ~ no such security group
          GROUP web -source 10.0.0.1 ~ only an interface
          """)
  void aBrokenRuleIsAnErrorUnlessItIsDisabled(String rule, String words) {
    aProblemNamesItsLine(FileKind.GUEST, "[RULES];;" + rule, FileProblem.Severity.ERROR, 2, words);
    aProblemNamesItsLine(
        FileKind.GUEST, "[RULES];;|" + rule, FileProblem.Severity.NOTICE, 2, words);
    assertThat(
            resolver
                .errors(file(FileKind.GUEST, ""), RuleList.MAIN, Samples.rule("|" + rule))
                .toString())
        .contains(words);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '~',
      textBlock =
          """
          GUEST ~ enable: 1 ~ ERROR ~ 1 ~ outside any section
          GUEST ~ [OPTION];;enable: 1 ~ ERROR ~ 1 ~ hides
          GUEST ~ [RULE];;IN DROP ~ ERROR ~ 1 ~ hides
          GUEST ~ [RULES] IN DROP ~ ERROR ~ 1 ~ hides
          GUEST ~ [RULES;;IN DROP ~ ERROR ~ 1 ~ hides
          CLUSTER ~ [IPSETS blacklist];;10.0.0.1 ~ ERROR ~ 1 ~ hides
          CLUSTER ~ [ALIAS];;local_network 10.0.0.0/8 ~ ERROR ~ 1 ~ hides
          GUEST ~ [OPTIONS];;IN DROP -source ::1 ~ ERROR ~ 2 ~ name: value
          GUEST ~ [OPTIONS];;enable=1 ~ ERROR ~ 2 ~ name: value
          GUEST ~ [OPTIONS];;policy_in: DENY ~ ERROR ~ 2 ~ not one of
          CLUSTER ~ [OPTIONS];;enable: -1 ~ ERROR ~ 2 ~ not a number
          CLUSTER ~ [OPTIONS];;log_ratelimit: rate=0/second ~ ERROR ~ 2 ~ not a rate limit
          HOST ~ [OPTIONS];;nf_conntrack_max: 5 ~ ERROR ~ 2 ~ from 32768
          HOST ~ [OPTIONS];;nf_conntrack_helpers: ftp,x ~ ERROR ~ 2 ~ not one of
          HOST ~ [RULES];;IN DROP -i a"b ~ ERROR ~ 2 ~ such as vmbr0
          GUEST ~ [ALIASES];;web 10.0.0.1/33;;[RULES];;IN DROP -source web ~ ERROR ~ 2 ~ not an IP address
          GUEST ~ [IPSET one];;nobody ~ ERROR ~ 2 ~ no such alias
          GUEST ~ [IPSET one];;+admins ~ ERROR ~ 2 ~ not an IP address
          CLUSTER ~ [group one];;GROUP one ~ ERROR ~ 2 ~ another group
          GUEST ~ [LATER];;colour: red ~ NOTICE ~ 1 ~ no effect
          GUEST ~ [group own];;IN DROP ~ NOTICE ~ 1 ~ no effect
          GUEST ~ [OPTIONS];;colour: red ~ NOTICE ~ 2 ~ not an option
          GUEST ~ [OPTIONS];;ips: 1 ~ NOTICE ~ 2 ~ intrusion
          GUEST ~ [OPTIONS];;dhcp: 1;;dhcp: 0 ~ NOTICE ~ 2 ~ line 3 overrides
          GUEST ~ [RULES];;FORWARD DROP ~ NOTICE ~ 2 ~ no effect for a guest
          GUEST ~ [RULES];;IN DROP -source gateway -dest ::1 ~ NOTICE ~ 2 ~ matches no packet
          HOST ~ [RULES];;FORWARD DROP ~ NOTICE ~ 2 ~ nftables: 1
          HOST ~ [OPTIONS];;log_nf_conntrack: 1 ~ NOTICE ~ 2 ~ no effect
          CLUSTER ~ [OPTIONS];;ebtables: 0 ~ NOTICE ~ 2 ~ macfilter
          """)
  void aProblemNamesItsLine(
      FileKind kind, String text, FileProblem.Severity severity, int line, String words) {
    FirewallFile file = file(kind, text);
    List<FileProblem> problems = resolver.check(file);
    assertThat(problems).extracting(FileProblem::severity).containsExactly(severity);
    assertThat(problems.getFirst().located().text())
        .startsWith(file + ", line " + line + ": ")
        .contains(words);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[OPTION];;enable: 1",
        "[OPTIONS];;enable 1",
        "[OPTIONS];;enable: l",
        "[RULES];;enable: 1",
        "[group x];;enable: 1",
        "[OPTIONS] enable: 1",
        "[OPTION];;enable=1",
        "garbage"
      })
  void aHiddenSwitchIsNeverTakenForOff(String text) {
    FirewallFile file = file(FileKind.GUEST, text);
    assertThat(file.enabled()).isTrue();
    assertThat(resolver.check(file)).anyMatch(FileProblem::isError);
  }

  @Test
  void manyNoticesDoNotHideAnError() {
    List<FileProblem> problems =
        resolver.check(file(FileKind.GUEST, "[RULES];;" + "|x;;".repeat(500) + "x"));
    assertThat(problems).hasSize(Problems.MAX + 1);
    assertThat(problems.getLast().isError()).isTrue();
  }

  @Test
  void groupsCannotMultiplyWithoutBound() {
    RuleResolver large = Samples.resolver("[group big];;" + "IN DROP;;".repeat(1000));
    assertThat(large.check(file(FileKind.GUEST, "[RULES];;" + "GROUP big;;".repeat(10)))).isEmpty();
    assertThat(large.check(file(FileKind.GUEST, "[RULES];;" + "GROUP big;;".repeat(5000))))
        .singleElement()
        .matches(problem -> problem.isError() && problem.origin().line() == 12);
  }

  @Test
  void interfacesAndServicesCannotMultiplyWithoutBound() {
    List<GuestInterface> devices =
        IntStream.range(0, 32)
            .mapToObj(i -> new GuestInterface(i, "tap100i" + i, Samples.NET0.mac(), List.of()))
            .toList();
    String rule = "IN DROP -log info -p icmp -icmp-type 1,2,3,4,5,6,7,8,9,10";
    FirewallFile all = file(FileKind.GUEST, Samples.ON + "[RULES];;" + (rule + ";;").repeat(1000));
    FirewallFile one =
        file(FileKind.GUEST, Samples.ON + "[RULES];;" + (rule + " -i net3;;").repeat(1000));

    assertThat(resolver.guest(Samples.VM, all, List.of(Samples.NET0)).filter()).isPresent();
    assertThat(resolver.guest(Samples.VM, one, devices).filter()).isPresent();
    Resolved<?> multiplied = resolver.guest(Samples.VM, all, devices);
    assertThat(multiplied.errors()).singleElement().asString().contains("each interface");
    assertThat(multiplied.filter()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a", "_", "1st-floor", "www.example.org", "10.0.0.0_8"})
  void aNameIsDefinedAndUsed(String name) {
    String text =
        "[ALIASES];;@ 10.0.0.1;;[IPSET @];;!@;;[group @];;IN DROP -source @ -dest"
            + " +dc/@;;[RULES];;GROUP @";

    assertThat(resolver.check(file(FileKind.CLUSTER, text.replace("@", name)))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"10.0.0.1", "10.0.0.1-10.0.0.9", "fe80::a", "-p", "+a", ".a", "a/b", "a,b"})
  void whatReadsAsOtherSyntaxIsNoName(String name) {
    aProblemNamesItsLine(
        FileKind.GUEST,
        "[ALIASES];;" + name + " 10.0.0.1",
        FileProblem.Severity.ERROR,
        2,
        "not a name");
  }
}
