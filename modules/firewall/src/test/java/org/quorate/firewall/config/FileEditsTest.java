package org.quorate.firewall.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.firewall.config.RuleList.MAIN;
import static org.quorate.firewall.config.Samples.CLUSTER;
import static org.quorate.firewall.config.Samples.file;
import static org.quorate.firewall.config.Samples.rule;

import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Origin;
import org.quorate.model.Refused;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/** An edit changes only its own lines, whatever the file and the new text are. */
class FileEditsTest {
  private final FirewallFile sample = file(FileKind.CLUSTER, CLUSTER);

  private static void changes(FirewallFile edited, String from, String to) {
    assertThat(edited.text()).isEqualTo(CLUSTER.replace(from, to));
  }

  @Test
  void eachEditChangesItsLines() {
    changes(OptionEdits.set(sample, "enable", "0"), "enable: 1", "enable: 0");
    changes(OptionEdits.set(sample, "policy_in", "reject"), "May\n", "May\npolicy_in: REJECT\n");
    changes(OptionEdits.delete(sample, "enable"), "enable: 1 # since May\n", "");
    changes(
        RuleEdits.insert(sample, MAIN, 0, rule("in drop -proto udp #x")),
        "[RULES]\n",
        "[RULES]\nIN DROP -p udp # x\n");
    changes(
        RuleEdits.replace(sample, RuleList.group("WEB"), 0, rule("|OUT DNS(DROP)")),
        "IN ACCEPT -p tcp -dport 443",
        "|OUT DNS(DROP)");
    changes(RuleEdits.delete(sample, MAIN, 0), "GROUP web -i vmbr0\n", "");
    changes(RuleEdits.changeGroup(sample, "web", "www", "new"), "[group web]", "[group www] # new");
    changes(
        RuleEdits.deleteGroup(sample, "web"), "\n[group web]\nIN ACCEPT -p tcp -dport 443\n", "");
    changes(
        AliasEdits.replace(sample, "gateway", new Alias("gw", "::1", "")),
        "Gateway 192.0.2.1 # the router",
        "gw ::1");
    changes(IpSetEdits.add(sample, "more", ""), "[RULES]", "[IPSET more]\n\n[RULES]");
    changes(
        IpSetEdits.replaceEntry(sample, "admins", new IpSetEntry("198.51.100.7", false, "")),
        "!",
        "");
    changes(IpSetEdits.deleteEntry(sample, "admins", "198.51.100.7/32"), "!198.51.100.7\n", "");
    assertThat(IpSetEdits.delete(IpSetEdits.add(sample, "more", ""), "more")).isEqualTo(sample);
  }

  @Test
  void aMalformedRuleCanBeDisabled() {
    assertThat(
            RuleEdits.replace(
                    file(FileKind.GUEST, "[RULES];;IN SSH(ACCEPT  -x"),
                    MAIN,
                    0,
                    rule("|IN SSH(ACCEPT -x"))
                .text())
        .isEqualTo("[RULES]\n|IN SSH(ACCEPT  -x");
  }

  @Test
  void duplicatesAndMissingObjectsAreRefused() {
    assertThatThrownBy(() -> AliasEdits.add(sample, new Alias("GATEWAY", "::1", "")))
        .isInstanceOf(Refused.class);
    assertThatThrownBy(() -> IpSetEdits.add(sample, "Admins", "")).isInstanceOf(Refused.class);
    assertThatThrownBy(() ->
            IpSetEdits.addEntry(sample, "admins", new IpSetEntry("198.51.100.7/32", false, "")))
        .isInstanceOf(Refused.class);
    assertThatThrownBy(() -> RuleEdits.delete(sample, MAIN, 3))
        .hasMessageStartingWith("no rule at position 3");
    assertThatThrownBy(() -> RuleEdits.insert(sample, RuleList.group("mail"), 0, rule("IN DROP")))
        .hasMessageStartingWith("no such security group");
  }

  @ParameterizedTest
  @ValueSource(strings = {"\n", "\r", "\0", "\u0085", "\u2028"})
  void noFieldCanAddALine(String end) {
    String text = "a" + end + "b";
    List<Runnable> edits =
        List.of(
            () -> OptionEdits.set(sample, "log_ratelimit", "1" + end + "1"),
            () -> AliasEdits.add(sample, new Alias(text, "::1", "")),
            () -> AliasEdits.add(sample, new Alias("ok", "::1", text)),
            () -> IpSetEdits.add(sample, text, ""),
            () -> IpSetEdits.change(sample, "admins", "admins", text),
            () -> IpSetEdits.addEntry(sample, "admins", new IpSetEntry(text, false, "")),
            () ->
                RuleEdits.insert(
                    sample, MAIN, 0, new RuleEntry(false, text, "DROP", "", Map.of(), "", "")),
            () ->
                RuleEdits.insert(
                    sample, MAIN, 0, new RuleEntry(true, "in", "DROP", text, Map.of(), "", "")),
            () ->
                RuleEdits.insert(
                    sample,
                    MAIN,
                    0,
                    new RuleEntry(true, "in", "DROP", "", Map.of(RuleOption.DEST, text), "", "")));
    edits.forEach(edit -> assertThatThrownBy(edit::run).isInstanceOf(Refused.class));
  }

  @ParameterizedTest
  @CsvSource({"UTF-8,false", "UTF-8,true", "UTF-16LE,true", "UTF-16BE,true", "windows-1252,false"})
  void encodingAndLineEndsSurvive(Charset charset, boolean mark) {
    String text = (mark ? "\ufeff" : "") + CLUSTER.replace("\n", "\r\n");
    FirewallFile file = FirewallFile.parse(FirewallPath.CLUSTER, text.getBytes(charset));
    assertThat(file.rules(MAIN)).isEqualTo(sample.rules(MAIN));
    assertThat(AliasEdits.add(file, new Alias("dns", "::1", "été")).bytes())
        .isEqualTo(text.replace("router", "router\r\ndns ::1 # été").getBytes(charset));
  }

  @Test
  void aRenameRewritesOnlyReferences() {
    References alias = new References(NameKind.ALIAS, FileKind.CLUSTER, "Gateway");
    assertThat(alias.in(sample)).extracting(Origin::line).containsExactly(11, 17);
    changes(alias.renamed(sample, "gw"), "gateway", "gw");
    changes(
        new References(NameKind.IPSET, FileKind.CLUSTER, "admins").renamed(sample, "staff"),
        "dc/admins",
        "dc/staff");
    changes(
        new References(NameKind.GROUP, FileKind.CLUSTER, "web").renamed(sample, "www"),
        "GROUP web",
        "GROUP www");
  }

  @ParameterizedTest
  @CsvSource({
    "CLUSTER, own, new, -source own -dest dc/own, -source own -dest dc/new",
    "CLUSTER, tcp, own, -p tcp -source tcp -dest tcp # tcp, -p tcp -source dc/own -dest dc/own #"
        + " tcp",
    "GUEST, own, new, -source own -dest new, -source new -dest dc/new",
    "GUEST, own, new, -source guest/own -dest +own, -source guest/new -dest +own"
  })
  void aRenameKeepsWhatAGuestsNamesMean(
      FileKind owner, String from, String to, String before, String after) {
    String head = "[ALIASES]\nown ::1\n[RULES]\nIN DROP ";
    assertThat(
            new References(NameKind.ALIAS, owner, from)
                .renamed(file(FileKind.GUEST, head + before), to)
                .text())
        .isEqualTo(head + after);
  }

  @Property(tries = 300)
  void anyBytesAreKeptAndJudged(@ForAll byte[] bytes) {
    FirewallFile file = FirewallFile.parse(FirewallPath.CLUSTER, bytes);
    assertThat(file.bytes()).isEqualTo(bytes);
    assertThat(new RuleResolver(file, AddressSet.EMPTY).valid()).isNotEqualTo(file.enabled());
  }

  @Property(tries = 300)
  void theRulesOfADamagedFileBehaveAsAList(@ForAll Random random, @ForAll FileKind kind) {
    FirewallFile file = file(kind, damaged(random));
    String[] lines = file.text().split("\n", -1);
    assertThat(Samples.resolver(CLUSTER).check(file))
        .allMatch(problem -> lines[problem.origin().line() - 1].contains(problem.origin().text()));
    List<RuleEntry> expected = new ArrayList<>(file.rules(MAIN));
    int at = random.nextInt(expected.size() + 1);
    expected.add(at, rule("OUT DROP # new"));
    FirewallFile edited = RuleEdits.insert(file, MAIN, at, expected.get(at));
    int from = random.nextInt(expected.size());
    int before = random.nextInt(expected.size() + 1);
    expected.add(before > from ? before - 1 : before, expected.remove(from));
    edited = RuleEdits.move(edited, MAIN, from, before);
    assertThat(edited.rules(MAIN)).isEqualTo(expected);
    assertThat(edited.text().split("\n", -1)).contains(lines);
    assertThat(List.of(edited.options(), edited.aliases(), edited.ipSets(), edited.groups()))
        .isEqualTo(List.of(file.options(), file.aliases(), file.ipSets(), file.groups()));
    References gateway = new References(NameKind.ALIAS, FileKind.CLUSTER, "gateway");
    assertThat(gateway.in(gateway.renamed(file, "other"))).isEmpty();
  }

  private static String damaged(Random random) {
    List<String> pieces =
        List.of(
            "",
            "\n",
            " ",
            "\u00a0",
            "#",
            "|",
            "!",
            "[",
            "]",
            "(",
            ")",
            ":",
            ",",
            "/",
            "+",
            "-",
            "99999999999",
            "\n[RULES]\n",
            " -p icmp ");
    StringBuilder text = new StringBuilder(CLUSTER);
    for (int left = random.nextInt(12); left > 0; left--) {
      int at = random.nextInt(text.length());
      text.replace(at, at + random.nextInt(6), pieces.get(random.nextInt(pieces.size())));
    }
    return text.toString();
  }
}
