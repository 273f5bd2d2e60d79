package org.quorate.api.disclosure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.access.users.Privileges;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.backup.BackupMethods;
import org.quorate.api.ceph.CephMethods;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.history.HistoryMethods;
import org.quorate.api.history.LocalRestore;
import org.quorate.api.host.ReportMethods;
import org.quorate.api.host.network.NetworkMethods;
import org.quorate.api.lxc.ContainerMethodsWiring;
import org.quorate.api.metrics.MetricMethods;
import org.quorate.api.options.OptionMethods;
import org.quorate.api.overview.NoticeMethods;
import org.quorate.api.qemu.VmMethodsWiring;
import org.quorate.api.storage.StorageMethods;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.backup.job.BackupDefaults;
import org.quorate.backup.job.BackupRunner;
import org.quorate.ceph.CephFile;
import org.quorate.ceph.CephNode;
import org.quorate.cluster.options.OptionStore;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.host.network.NetworkFiles;
import org.quorate.host.network.NetworkStatus;
import org.quorate.host.system.Diagnostics;
import org.quorate.metrics.push.MetricServers;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.storage.config.StorageFile;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;

/** Every secret contains CANARY; no answer to a limited user does. */
class DisclosureTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final String CANARY = "CANARY";
  private static final String HISTORY = "/nodes/node1/quorate/history";
  private static final String GUEST = "/nodes/node1/qemu/100";
  private static final String GUEST_FILE = "nodes/node1/qemu-server/100.conf";
  private static final String ROOT = "root@pam";

  /** Holds every privilege on every path, without being root@pam. */
  private static final String ADMIN = "admin@pve";

  private static final String NODE_AUDITOR = "node@pve";
  private static final String CLUSTER_AUDITOR = "cluster@pve";
  private static final String TENANT = "tenant@pve";
  private static final Map<String, Privileges.Held> USERS =
      Map.of(
          ADMIN,
          (path, privilege) -> true,
          NODE_AUDITOR,
          (path, privilege) -> path.equals("/nodes/node1") && privilege.endsWith(".Audit"),
          CLUSTER_AUDITOR,
          (path, privilege) -> privilege.equals("Sys.Audit"),
          TENANT,
          (path, privilege) -> path.equals("/vms/100") && privilege.equals("VM.Audit"));

  @TempDir Path root;
  private final List<String> taskLog = new ArrayList<>();
  private Path pve;
  private RecordedHistory history;
  private MethodTable table;

  @BeforeEach
  void aNodeFullOfSecrets() throws IOException {
    pve = Files.createDirectories(root.resolve("etc/pve"));
    history = new RecordedHistory(root.resolve("socket"));
    write(
        "datacenter.cfg",
        """
        keyboard: de
        #http_proxy: http://old:CANARY@proxy
        http_proxy: http://anna:CANARY@x/CANARY@proxy:3128
        webhook: CANARY
        http_proxy http://typo:CANARY@proxy
        """);
    write(
        "storage.cfg",
        """
        dir: local
        \tpath %s
        \tcontent images,snippets,backup

        cifs: nas
        \tserver fileserver
        \tshare vms
        \t#password CANARY
        \tpassword CANARY
        \tlogin CANARY
        \toptions soft,user=anna%%CANARY,password=CANARY,,CANARY,vers=3

        \tpassword CANARY
        """
            .formatted(root.resolve("store")));
    write("status.cfg", "influxdb: flux\n\tserver metrics\n\tport 8086\n\ttoken CANARY\n");
    write("ha/resources.cfg", "vm: 4711\n\tstate started\n");
    write("corosync.conf", "totem {\n  cluster_name: demo\n}\n");
    write(
        "ceph.conf",
        """
        [global]
        \tfsid = 6f1c1a52-0d3e-4b7a-9c55-2f1e8a7b3c4d
        \tmon host = 10.0.0.1 # CANARY
        [mon.node1]
        [client.backup]
        \tkey = CANARY\\
        CANARY = CANARY
        \trgw_ldap_bind = CANARY
        """);
    write(
        GUEST_FILE,
        """
        name: web
        parent: one
        CIPassword : $5$CANARY
        cipassword $5$CANARY

        [PENDING]
        cipassword: $5$CANARY2

        [one]
        cipassword: $5$CANARY3
        """);
    write("priv/ceph.client.admin.keyring", "[client.admin]\nkey = CANARY\n");
    Path network = Files.createDirectories(root.resolve("etc/network"));
    String interfaces = "iface wlan0 inet dhcp\n\twpa-psk CANARY\n\tpost-up login \\\nCANARY\n";
    Files.writeString(network.resolve("interfaces"), interfaces);
    Files.writeString(network.resolve("interfaces.new"), interfaces + "\tmtu 1400\n");
    table = table();
  }

  private MethodTable table() {
    Tree tree = new Tree(pve, Tree.LIMIT);
    Storages storages = new Storages(pve.resolve("storage.cfg"), NODE);
    GuestModulesWiring guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(NODE, pve, root.resolve("run")),
            storages,
            ClusterPeers.ALONE,
            Quorum.of(() -> true));
    StorageFile storageFile = StorageMethods.storageFile(tree, (file, edit) -> edit.call());
    String cephSettings =
        """
        [{"section":"mgr","name":"mgr/influx/password","value":"CANARY"},
         {"section":"global","name":"osd_pool_default_size","value":"3"}]
        """;
    CephFile cephFile = new CephFile(tree, (file, edit) -> edit.call());
    BackupRunner backups =
        new BackupRunner(
            List.of(new BackupRunner.Source(guests.vms.driver, guests.backups.backups::take)),
            storages,
            guests.shared.journal,
            NODE,
            vmid -> false,
            pool -> List.of(),
            () -> "demo",
            InstantSource.system(),
            BackupDefaults.in(root.resolve("vzdump.conf")),
            (_, _) -> {});
    return new MethodTable(
        List.of(
            new HistoryMethods(history.client, NODE, LocalRestore.in(pve)),
            new ReportMethods(new Diagnostics(root, argv -> "output of " + argv.get(2))),
            new NetworkMethods(
                new NetworkStatus(root, new NetworkFiles(root)), new NetworkFiles(root)),
            new OptionMethods(new OptionStore(tree, (file, edit) -> edit.call())),
            new NoticeMethods(new HaFiles(tree)),
            new StorageMethods(
                storages, NODE, tree, (file, edit) -> edit.call(), volume -> Optional.empty()),
            new MetricMethods(new MetricServers(tree, (file, edit) -> edit.call())),
            new CephMethods(
                new CephNode(NODE, pve, root, cephFile, argv -> cephSettings), storageFile),
            new BackupMethods(backups, storages, NODE),
            new ContainerMethodsWiring(
                guests,
                withoutHa(),
                () -> "",
                new GuestRegistrations(tree, (file, edit) -> edit.call()),
                new ConsoleTickets(System::nanoTime)),
            new VmMethodsWiring(
                guests,
                withoutHa(),
                sid -> true,
                () -> "",
                new GuestRegistrations(tree, (file, edit) -> edit.call()))),
        user -> Optional.ofNullable(USERS.get(user.toString())));
  }

  /** These calls only ask whether HA manages the guest. */
  private static HaRequests withoutHa() {
    Class<?>[] type = {HaRequests.class};
    return (HaRequests)
        Proxy.newProxyInstance(type[0].getClassLoader(), type, (ha, method, arguments) -> false);
  }

  @AfterEach
  void close() throws IOException {
    history.close();
  }

  private void write(String path, String text) throws IOException {
    Path file = pve.resolve(path);
    Files.createDirectories(file.getParent());
    history.add(path, Files.exists(file) ? "changed" : "created", text);
    Files.writeString(file, text);
  }

  private String call(String user, Verb verb, String path, String... pairs) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      parameters.put(pairs[i], pairs[i + 1]);
    }
    Caller caller = new Caller(UserId.parse(user), "127.0.0.1", null, null, false);
    return String.valueOf(
        table.answer(table.find(verb, path), caller, parameters, new TasksAtOnce(NODE, taskLog)));
  }

  private String get(String user, String path, String... pairs) {
    return call(user, Verb.GET, path, pairs);
  }

  private void forbidden(String user, String path, String... pairs) {
    assertThatThrownBy(() -> get(user, path, pairs))
        .isInstanceOfSatisfying(
            ApiException.class, refusal -> assertThat(refusal.status()).isEqualTo(403));
  }

  private static void shows(String answer, String... expected) {
    assertThat(answer).contains(expected).doesNotContain(CANARY);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "pve-www.key",
        "nodes/node2/pve-ssl.key",
        "nodes/node1/pve-ssl.key.tmp.7",
        "nodes/node1/pveproxy-ssl.key",
        "priv/authkey.key",
        "nodes/node1/lxc/101.conf",
        "notes-of-the-administrator.txt"
      })
  void theHistoryOfUnlistedFilesIsForRoot(String file) throws IOException {
    write(file, CANARY + "\n");
    forbidden(ADMIN, HISTORY, "path", file);
    forbidden(ADMIN, HISTORY, "path", file, "diff", "1");
    assertThat(get(ROOT, HISTORY, "path", file, "diff", "1")).contains(CANARY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"user.cfg", "domains.cfg", "ha/fence.cfg", "status.cfg", "ceph.conf"})
  void filesThatMayHoldCredentialsHaveAListOfChangesButNoDifferences(String file)
      throws IOException {
    write(file, CANARY + "\n");
    shows(get(ADMIN, HISTORY, "path", file), "created");
    forbidden(ADMIN, HISTORY, "path", file, "diff", "1");
    forbidden(NODE_AUDITOR, HISTORY, "path", file);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"qemu-server/100.conf", "storage.cfg", "datacenter.cfg", "ha/resources.cfg"})
  void differencesNeedThePrivilegeForTheObjectAndOmitSecrets(String file) {
    forbidden(NODE_AUDITOR, HISTORY, "path", file);
    shows(get(ADMIN, HISTORY, "path", file, "diff", "1"), "@@\n+");
  }

  @Test
  void theHistoryOfAReusedVmIdOmitsTheEarlierGuest() throws IOException {
    String file = "nodes/node1/qemu-server/102.conf";
    history.add(file, "created", "#CANARY\nsmbios1: uuid=1\n");
    history.add(file, "removed", "");
    assertThat(get(ADMIN, HISTORY, "path", file, "diff", "1")).isEqualTo("[]");
    history.add(file, "created", "#CANARY\nname: second\nsmbios1: uuid=2\n");
    // A removal and a creation in quick succession are recorded as one change.
    history.add(file, "changed", "name: third\nsmbios1: uuid=3\n");
    history.add(file, "changed", "name: renamed\nsmbios1: uuid=3\n");
    shows(get(ADMIN, HISTORY, "path", file, "diff", "1"), "-name: third\n+name: renamed");
  }

  @Test
  void theReportHasOnlyWhatTheCallerMayReadElsewhere() {
    String report = "/nodes/node1/report";
    assertThat(get(NODE_AUDITOR, report))
        .contains("output of lscpu", "iface wlan0")
        .doesNotContain(CANARY, "fileserver", "4711", "demo", "keyboard")
        .doesNotContain("output of journalctl", "output of lsblk", "output of corosync-quorumtool");
    assertThat(get(CLUSTER_AUDITOR, report)).contains("4711").doesNotContain("fileserver");
    shows(get(ADMIN, report), "fileserver", "4711", "keyboard: de", "output of journalctl");
    assertThat(get(ROOT, report)).doesNotContain("anna:CANARY", "password=CANARY", "psk CANARY");
  }

  @Test
  void noticesQuoteNoSecretAndNameNoHiddenGuest() {
    String notices = "/cluster/quorate/notices";
    shows(get(ADMIN, notices), "datacenter.cfg", "storage.cfg", "100.conf");
    assertThat(get(CLUSTER_AUDITOR, notices)).doesNotContain("100.conf", "storage.cfg");
    assertThat(get(ROOT, notices)).contains("'password…' is outside a section");
  }

  @Test
  void theProxyPasswordIsMaskedAndSurvivesBeingSentBack() {
    String options = "/cluster/options";
    String masked = "http://anna:" + Secret.MASK + "@proxy:3128";
    shows(get(ADMIN, options), masked, "keyboard=de");
    call(ADMIN, Verb.PUT, options, "http_proxy", masked, "keyboard", "fr");
    assertThatThrownBy(
            () -> call(ADMIN, Verb.PUT, options, "http_proxy", masked.replace("proxy", "other")))
        .isInstanceOf(ApiException.class);
    assertThat(pve.resolve("datacenter.cfg"))
        .content()
        .contains("keyboard: fr", "http://anna:CANARY@x/CANARY@proxy:3128");
    call(ADMIN, Verb.PUT, options, "http_proxy", "anna:CANARY@proxy:3128");
    shows(get(ADMIN, options), "anna:" + Secret.MASK + "@proxy:3128");
  }

  @Test
  void storagePasswordsAreMaskedAndSurviveBeingSentBack() {
    String masked = "soft,user=anna%**********,password=**********,vers=3";
    shows(get(ADMIN, "/storage"), masked);
    shows(get(ADMIN, "/storage/nas"), masked);
    call(ADMIN, Verb.PUT, "/storage/nas", "options", masked);
    assertThat(pve.resolve("storage.cfg")).content().contains("password=CANARY,,CANARY");
  }

  @Test
  void metricServersCephAndPendingNetworkChangesShowNoSecret() {
    shows(get(ADMIN, "/cluster/metrics/server"), "8086");
    shows(get(ADMIN, "/cluster/metrics/server/flux"), "8086");
    String ceph = "/nodes/node1/ceph/cfg/";
    shows(get(ADMIN, ceph + "raw"), "mon host = 10.0.0.1");
    shows(get(ADMIN, ceph + "db"), "value=3");
    shows(
        get(ADMIN, ceph + "value", "config-keys", "client.backup:key;global:mon_host"), "10.0.0.1");
    shows(get(NODE_AUDITOR, "/nodes/node1/network"), "+\tmtu 1400");
    assertThat(get(TENANT, "/nodes/node1/network")).contains("wlan0").doesNotContain("wpa-psk");
  }

  @Test
  void noViewOfAGuestHasItsPasswordHash() throws IOException {
    for (String view : List.of("/config", "/pending", "/cloudinit", "/snapshot/one/config")) {
      shows(get(TENANT, GUEST + view), Secret.MASK);
    }
    for (String type : List.of("nocloud", "configdrive2")) {
      write(GUEST_FILE, "citype: " + type + "\ncipassword: $5$\"CANARY\n");
      shows(get(TENANT, GUEST + "/cloudinit/dump", "type", "user"), Secret.MASK);
      assertThat(get(ROOT, GUEST + "/cloudinit/dump", "type", "user")).contains(CANARY);
    }
  }

  @Test
  void aContainerIsShownOnlyToThoseWhoMayAuditIt() throws IOException {
    write(
        "nodes/node1/lxc/101.conf",
        "#CANARY\nhostname: CANARY\nlxc.environment.runtime: A=CANARY\n\n[one]\n#CANARY\n");
    String containers = "/nodes/node1/lxc";
    for (String user : List.of(TENANT, NODE_AUDITOR, CLUSTER_AUDITOR)) {
      assertThat(get(user, containers)).isEqualTo("[]");
      for (String view :
          List.of("config", "pending", "status/current", "interfaces", "start-check")) {
        forbidden(user, containers + "/101/" + view);
      }
      forbidden(user, containers + "/101/snapshot");
      forbidden(user, containers + "/101/snapshot/one/config");
    }
    assertThat(get(ADMIN, containers + "/101/config")).contains("env=A=CANARY");
  }

  @Test
  void aContainersVariablesAreShownOnlyToThoseWhoMayChangeThem() throws IOException {
    String variables = "lxc.environment.runtime: A=CANARY\nlxc.environment.runtime: B=x=CANARY\n";
    Files.delete(pve.resolve(GUEST_FILE));
    write(
        "nodes/node1/lxc/100.conf",
        "hostname: web\n%slxc.environment: C=CANARY\n\n[pve:pending]\n%s\n[one]\n%s"
            .formatted(variables, variables, variables));

    for (String view : List.of("config", "pending", "snapshot/one/config")) {
      String path = "/nodes/node1/lxc/100/" + view;
      shows(get(TENANT, path), "B=" + Secret.MASK);
      assertThat(get(ADMIN, path)).contains("B=x=CANARY");
    }
  }

  @Test
  void aBackupsConfigurationHasNoPasswordHash() throws IOException {
    call(ROOT, Verb.POST, "/nodes/node1/vzdump", "vmid", "100", "storage", "local");
    String volume;
    try (var files = Files.newDirectoryStream(root.resolve("store/dump"), "*.tar")) {
      volume = "local:backup/" + files.iterator().next().getFileName();
    }
    String extract = "/nodes/node1/vzdump/extractconfig";
    shows(get(ADMIN, extract, "volume", volume), "name: web");
    assertThat(get(ROOT, extract, "volume", volume)).contains(CANARY);
  }

  @Test
  void theMaskSentBackDoesNotBecomeTheGuestsPassword() throws IOException {
    write(GUEST_FILE, "cipassword: $5$CANARY\n");
    call(ADMIN, Verb.PUT, GUEST + "/config", "cipassword", Secret.MASK, "ciuser", "anna");

    assertThat(pve.resolve(GUEST_FILE)).content().contains("cipassword: $5$CANARY", "anna");
  }

  @Test
  void aCustomSnippetIsDumpedOnlyForThoseWhoCouldAttachIt() throws IOException {
    Files.writeString(Files.createDirectories(root.resolve("store/snippets")).resolve("a"), CANARY);
    String dump = GUEST + "/cloudinit/dump";
    for (String part : List.of("user", "network", "meta")) {
      write(GUEST_FILE, "cicustom: " + part + "=local:snippets/a\n");
      forbidden(TENANT, dump, "type", part);
      assertThat(get(ADMIN, dump, "type", part)).isEqualTo(CANARY);
    }
    shows(get(TENANT, dump, "type", "user"), "hostname");
  }

  @Test
  void everyOptionThatCanBeSetIsOnItsAllowListOrASecret() {
    Set<String> others = Set.of("delete", "digest", "storage", "type");
    Map.of(
            "/cluster/options", OptionView.DATACENTER,
            "/nodes/node1/config", OptionView.NODE,
            "/storage/nas", OptionView.STORAGE,
            "/cluster/metrics/server/flux", OptionView.METRIC_SERVER)
        .forEach((path, view) ->
            assertThat(table.find(Verb.PUT, path).method().parameters().declared())
                .extracting(Parameters.Declared::name)
                .filteredOn(name -> !others.contains(name) && !name.equals("otel-headers"))
                .isNotEmpty()
                .allMatch(name -> view.lists(name) || Redaction.isSecretName(name)));
  }
}
