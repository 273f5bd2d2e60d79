package org.quorate.api.overview;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.order.OrderRule;
import org.quorate.health.checks.ConfigurationChecks;
import org.quorate.model.NodeName;
import org.quorate.model.config.FileNotice;
import org.quorate.storage.StorageConfig;
import org.quorate.tree.Tree;

/**
 * In every file that Quorate reads, what is skipped or has no effect is a notice and a health
 * finding. Each row is a valid file, to which the faults of its syntax and its own are appended.
 */
class EveryFileTest {
  private static final String SECRET = "hunter2";
  private static final String HASH = "$5$salt$" + "a".repeat(43);

  /** The one file of the table that each node has for itself. */
  private static final String VZDUMP_CONF = "../vzdump.conf";

  private enum Syntax {
    /** {@code type: id} and indented options; the valid text ends with an option. */
    SECTIONS,
    /** {@code key: value}; the valid text ends with an option. */
    OPTIONS,
    /** One entry in each line. */
    ENTRIES,
    /** Only the row's own faults apply. */
    OTHER
  }

  /**
   * @param idle lines that are well-formed, or faults that only this file can have
   */
  private record Row(String path, Syntax syntax, String valid, List<String> idle) {
    /** In other files, root is shown a line that cannot be read. */
    boolean hasSecrets() {
      return path.startsWith("priv/") || path.equals("domains.cfg");
    }

    List<String> faults() {
      String last = valid.lines().toList().getLast();
      List<String> faults = new ArrayList<>(idle);
      faults.addAll(
          switch (syntax) {
            case SECTIONS ->
                List.of(
                    "\t= " + SECRET,
                    "\tcolour " + SECRET,
                    last,
                    last.strip(),
                    "\n\tcomment " + SECRET);
            case OPTIONS -> List.of("no colon " + SECRET, "colour: " + SECRET, last, "  " + last);
            case ENTRIES -> List.of("nonsense", last);
            case OTHER -> List.<String>of();
          });
      return faults;
    }

    @Override
    public String toString() {
      return path;
    }
  }

  private static Row row(String path, Syntax syntax, String valid, String... idle) {
    return new Row(path, syntax, valid + "\n", List.of(idle));
  }

  private static Row sections(String path, String valid, String... idle) {
    String[] faults =
        Stream.concat(Stream.of(idle), Stream.of("\nstrange: other\n\tcomment x"))
            .toArray(String[]::new);
    return row(path, Syntax.SECTIONS, valid, faults);
  }

  private static Row mapping(String kind, String name, String map) {
    return row(
        "mapping/" + kind + ".cfg",
        Syntax.SECTIONS,
        name + "\n\tmap node=n1," + map + "\n\tdescription a thing",
        "\tmap " + map,
        "\tmap node=n1,colour=red",
        name);
  }

  static List<Row> table() {
    return List.of(
        row(
            "corosync.conf",
            Syntax.OTHER,
            "totem {\n  version: 2\n}",
            "nonsense",
            "logging {\n  debug: on\n  debug: off\n}"),
        row(
            "datacenter.cfg",
            Syntax.OPTIONS,
            "keyboard: en-us\nmigration: secure,network=10.0.0.0/24\nmax_workers: 4",
            "mac_prefix: 02:00:00",
            "user-tag-access: user-allow=some",
            "ha: shutdown_policy=sometimes",
            "bwlimit: backup=100",
            "http_proxy: ftp://anna:" + SECRET + "@proxy",
            "  email_from: a@example.org",
            "[section]"),
        row("quorate.cfg", Syntax.OPTIONS, "ha: profile=auto", "lease: 12"),
        sections(
            "storage.cfg",
            "dir: local\n\tpath /var/lib/vz\n\tcontent images,backup",
            "\tpreallocation full",
            "\tmax-protected-backups 3",
            "\tmaxfiles 3",
            "\tvgname san",
            "\npbs: server\n\tcontent backup",
            "\ndir: bare\n\tpath /srv",
            "\ndir: odd\n\tpath /srv\n\tcontent isos",
            "\nlvm: nogroup\n\tcontent images"),
        row("ceph.conf", Syntax.ENTRIES, "[global]\n\tfsid = 1"),
        row(
            "user.cfg",
            Syntax.ENTRIES,
            "user:anna@pve:1:0::::::",
            "role:Mine:VM.Fly:",
            "colour:red:"),
        sections(
            "domains.cfg",
            "ldap: corp\n\tserver1 ldap\n\tbase_dn dc=x",
            "\tsslversion tlsv1_3",
            "\ttfa type=yubico,id=1,key=" + SECRET,
            "\t" + SECRET),
        row(
            "priv/shadow.cfg",
            Syntax.ENTRIES,
            "anna:" + HASH + ":",
            " bob:" + HASH + ":",
            "bob:" + SECRET + ":"),
        row("priv/token.cfg", Syntax.ENTRIES, "anna@pve!ci " + SECRET, " anna@pve!b " + SECRET),
        row("priv/quorate-token.cfg", Syntax.ENTRIES, "anna@pve!ci " + "0".repeat(64)),
        row("priv/quorate-revoked-tickets.cfg", Syntax.ENTRIES, "bob@pve 1700000000"),
        row("priv/tfa.cfg", Syntax.OTHER, "{\"users\":{}}", SECRET),
        sections("ha/resources.cfg", "vm: 100\n\tstate started", "\tmax_restart many"),
        sections(
            "ha/rules.cfg",
            "node-affinity: near\n\tresources vm:100\n\tnodes n1",
            "\taffinity positive"),
        sections("ha/groups.cfg", "group: near\n\tnodes n1"),
        sections(
            "ha/quorate-order.cfg", OrderRule.TYPE + ": first\n\tresources vm:100\n\tafter ct:101"),
        sections("ha/quorate-probes.cfg", "probe: vm:100\n\tcheck agent"),
        sections("ha/quorate-priorities.cfg", "resource: vm:100\n\tpriority 1"),
        sections(
            "ha/quorate-rules.cfg",
            "resource-affinity: apart\n\tresources vm:100,ct:101\n\taffinity negative"),
        sections("ha/quorate-default.cfg", "scope: cluster\n\tenable 1"),
        sections("ha/quorate-sites.cfg", "site: east\n\tnodes n1"),
        row(
            "ha/fence.cfg",
            Syntax.ENTRIES,
            "connect bmc node=n1\ndevice bmc fence_ipmilan ip=192.0.2.1"),
        sections("notifications.cfg", "gotify: phone\n\tserver https://example.org"),
        sections("priv/notifications.cfg", "gotify: phone\n\ttoken " + SECRET, "\t" + SECRET),
        sections(
            "jobs.cfg",
            "realm-sync: sync\n\trealm corp\n\tschedule daily",
            "\tscope everybody",
            "\nrealm-sync: never\n\tschedule sometimes",
            "\nvzdump: nightly\n\tschedule daily\n\tall 1\n\tstorage gone",
            "\nvzdump: nightly\n\tschedule daily\n\tall 1\n\tcolour red"),
        row(
            "vzdump.cron",
            Syntax.OTHER,
            "0 2 * * * root vzdump --all 1",
            "nonsense",
            "MAILTO=root",
            "0 3 * * * root vzdump --all 1 --colour red"),
        row(VZDUMP_CONF, Syntax.OPTIONS, "compress: zstd", "mode: sometimes", "pigz: 4"),
        sections("replication.cfg", "local: 100-0\n\ttarget n2", "\trate fast"),
        sections(
            "protection.cfg",
            "target: 100\n\tsite-rpo 15m",
            "\tsite-rto soon",
            "\ntarget: web\n\tsite-rpo 15m"),
        sections(
            "recovery-plans.cfg",
            "plan: shop\n\tremote west\n\tguests 100",
            "\ttimeout never",
            "\torder 100"),
        sections(
            "remote-replication.cfg", "job: west-web\n\tremote west\n\tpool web", "\trate fast"),
        sections("remotes.cfg", "remote: west\n\tid-map +5000", "\tids many", "\tfingerprint 00"),
        sections(
            "status.cfg",
            "graphite: charts\n\tserver example.org\n\tport 2003",
            "\tbucket b",
            "\tproto sctp",
            "\tmtu large"),
        sections(
            "template-mirrors.cfg",
            "mirror: own\n\turl https://example.org/\n\tverify-signature 0"),
        sections("virtual-guest/cpu-models.conf", "cpu-model: avx\n\tflags +avx"),
        mapping("pci", "gpu", "path=0000:01:00.0,id=10de:2204"),
        mapping("usb", "stick", "id=046d:c542"),
        mapping("dir", "media", "path=/srv/media"),
        mapping("directory", "data", "path=/srv/data"),
        row("priv/acme/plugins.cfg", Syntax.SECTIONS, "dns: own\n\tapi nsupdate", "\ndns: bare"),
        row(
            "nodes/n1/config",
            Syntax.OPTIONS,
            "startall-onboot-delay: 5",
            "acmedomain0: n1..example.org",
            "ballooning-target: most"),
        row(
            "nodes/n1/qemu-server/100.conf",
            Syntax.OPTIONS,
            "meta: ctime=1\nnet0: virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1\nmemory: 64",
            "autostart: 1",
            "onboot: maybe",
            "ciuser: anna",
            "net1: virtio=BC:24:11:00:00:02,colour=red",
            "  cores: 2"),
        row(
            "nodes/n1/lxc/101.conf",
            Syntax.OPTIONS,
            "lxc.apparmor.profile: unconfined\nmemory: 64",
            "mp0: local:101/vm-101-disk-1.raw,mp=/srv,quota=1",
            "onboot: maybe",
            "  cores: 2"));
  }

  @TempDir private Path etc;
  private Path etcPve;

  @BeforeEach
  void aSiteWithEveryFile() throws IOException {
    etcPve = Files.createDirectory(etc.resolve("pve"));
    for (Row row : table()) {
      write(row.path(), row.valid().getBytes(StandardCharsets.UTF_8));
    }
  }

  private void write(String path, byte[] content) throws IOException {
    Path file = etcPve.resolve(path).normalize();
    Files.createDirectories(file.getParent());
    Files.write(file, content);
  }

  private void write(String path, String text) throws IOException {
    write(path, text.getBytes(StandardCharsets.UTF_8));
  }

  private List<FileNotice> notices() {
    StorageConfig noFiles = StorageConfig.parse("dir: local\n\tpath " + etc + "\n");
    try (Tree tree = new Tree(etcPve, Tree.LIMIT)) {
      return new NoticeMethods(
              new HaFiles(tree),
              () -> NoticeMethods.ofNode(etc.resolve("vzdump.conf"), noFiles, new NodeName("n1")),
              List::of)
          .all();
    }
  }

  private String named(Row row) {
    return row.path().equals(VZDUMP_CONF) ? etc.resolve("vzdump.conf").toString() : row.path();
  }

  @ParameterizedTest
  @MethodSource("table")
  void whatHasNoEffectIsANoticeAndAFinding(Row row) throws Exception {
    long validLines = row.valid().lines().count();
    for (String fault : row.faults()) {
      write(row.path(), row.valid() + fault + "\n");
      List<FileNotice> notices = notices();
      assertThat(notices)
          .as("%s with '%s'", row, fault)
          .anyMatch(notice -> notice.file().equals(named(row)))
          .allMatch(notice -> notice.line() <= validLines + fault.lines().count())
          .noneMatch(notice -> row.hasSecrets() && notice.reason().contains(SECRET));
      assertThat(
              new ConfigurationChecks(() -> notices, List::of, List::of).configuration().findings())
          .as("%s with '%s'", row, fault)
          .anyMatch(finding -> finding.title().text().contains(named(row)));
    }
  }

  @Test
  void validFilesHaveNoNoticeHoweverTheyWereSaved() throws IOException {
    List<Function<String, byte[]>> editors =
        List.of(
            text -> text.getBytes(StandardCharsets.UTF_8),
            text -> text.strip().getBytes(StandardCharsets.UTF_8),
            text -> ("\ufeff" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8),
            text ->
                text.replace("\n", " \n").replace("\t", "    ").getBytes(StandardCharsets.UTF_8),
            text -> text.getBytes(StandardCharsets.UTF_16));
    for (Function<String, byte[]> editor : editors) {
      for (Row row : table()) {
        write(row.path(), editor.apply(row.valid()));
      }
      assertThat(notices()).isEmpty();
    }
  }

  @ParameterizedTest
  @MethodSource("table")
  void aGuessedEncodingIsANotice(Row row) throws IOException {
    write(row.path(), ("# B\u00fcro\n" + row.valid()).getBytes(StandardCharsets.ISO_8859_1));
    assertThat(notices())
        .anyMatch(
            notice -> notice.file().equals(named(row)) && notice.reason().contains("Windows-1252"));
  }

  @ParameterizedTest
  @MethodSource("table")
  void anUnreadableFileHidesNoOtherNotice(Row row) throws IOException {
    write("sdn/zones.cfg", "simple: lab\n");
    Files.delete(etcPve.resolve(row.path()));
    Files.createDirectory(etcPve.resolve(row.path()));
    assertThat(notices()).extracting(FileNotice::file).contains(named(row), "sdn/zones.cfg");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sdn/vnets.cfg",
        "sdn/zones.cfg",
        "vzdump.conf",
        "storage.conf",
        "virtual-guest/profiles.cfg",
        "ha/resource.cfg",
        "nodes/n1/openvz/102.conf",
        "nodes/n1/qemu-server/web.conf"
      })
  void aFileThatNothingReadsIsANoticeUnlessItIsEmpty(String path) throws IOException {
    write(path, "# nothing\n\n");
    assertThat(notices()).isEmpty();
    write(path, "key: " + SECRET + "\n");
    assertThat(notices())
        .singleElement()
        .asString()
        .startsWith(path + ": this file has no effect")
        .doesNotContain(SECRET);
  }

  @Test
  void aDirectoryThatIsNoNodeAndAHiddenMappingAreNotices() throws IOException {
    write("nodes/n1.old/qemu-server/102.conf", "memory: 64\n");
    write("mapping/directory.cfg", "media\n\tmap node=n1,path=/other\n");
    assertThat(notices())
        .extracting(FileNotice::file)
        .containsExactly("mapping/directory.cfg", "nodes/n1.old");
  }

  @Test
  void damagedFilesNeverStopTheNotices() throws IOException {
    Random random = new Random(35);
    String marks = "\n\t :=,#[]{}\\%@!;0-";
    for (int round = 0; round < 30; round++) {
      for (Row row : table()) {
        List<String> faults = row.faults();
        StringBuilder text =
            new StringBuilder(row.valid() + faults.get(random.nextInt(faults.size())));
        for (int change = 0; change < 3; change++) {
          text.setCharAt(
              random.nextInt(text.length()), marks.charAt(random.nextInt(marks.length())));
        }
        write(row.path(), text.toString());
      }
      assertThat(notices())
          .as("round %d", round)
          .isNotEmpty()
          .noneMatch(notice -> notice.reason().startsWith("cannot be checked"));
    }
  }

  @Test
  void everyFileThatTheProductNamesIsInTheTable() throws IOException {
    Set<String> elsewhere =
        Set.of(
            // In backups, containers and the host's own configuration.
            "qemu-server.conf",
            "pct.conf",
            "resolv.conf",
            "common.conf",
            // Named only to say that they have no effect.
            "controllers.cfg",
            "dns.cfg",
            "fabrics.cfg",
            "ipams.cfg",
            "plugins.cfg",
            "subnets.cfg",
            "vnets.cfg",
            "zones.cfg");
    Set<String> listed = new HashSet<>(elsewhere);
    table().forEach(row -> listed.add(Path.of(row.path()).getFileName().toString()));
    Pattern literal = Pattern.compile("\"((?:[\\w./-]*/)?([\\w-]+\\.(?:cfg|conf|cron)))\"");
    Set<String> found = new TreeSet<>();
    Path modules = Files.isDirectory(Path.of("modules")) ? Path.of("modules") : Path.of("..");
    try (Stream<Path> all = Files.list(modules)) {
      for (Path sources :
          all.map(module -> module.resolve("src/main/java")).filter(Files::isDirectory).toList()) {
        try (Stream<Path> files = Files.walk(sources)) {
          for (Path source : files.filter(Files::isRegularFile).toList()) {
            literal
                .matcher(Files.readString(source))
                .results()
                .filter(name -> !NoticeSources.STATE.matcher(name.group(1)).matches())
                .forEach(name -> found.add(name.group(2)));
          }
        }
      }
    }
    assertThat(found).contains("storage.cfg", "status.cfg").isSubsetOf(listed);
  }
}
