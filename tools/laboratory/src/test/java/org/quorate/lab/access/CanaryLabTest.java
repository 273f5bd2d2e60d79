package org.quorate.lab.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.access.Request.get;
import static org.quorate.lab.access.Request.post;
import static org.quorate.lab.access.Request.put;
import static org.quorate.lab.access.Tenant.NODE1;
import static org.quorate.lab.access.Tenant.NODE2;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.TestLab;
import org.quorate.lab.access.Canaries.Canary;
import org.quorate.lab.access.Canaries.Kind;
import org.quorate.lab.access.OwnGuest.Use;
import org.quorate.testing.Suite;

/**
 * No limited account reads a secret, or reads or changes another tenant's objects, with any method
 * on any node.
 */
@Tag(Suite.ACCESS)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("SystemOut") // the counts show what was examined
class CanaryLabTest {
  @RegisterExtension
  static final TestLab LAB = new TestLab("canary-state", 2, Client.LIMIT).withContainers();

  private static final int OWN_CONTAINER = 180;
  private static final String AUDITOR = "auditor@pve";
  private static final String NODE_AUDITOR = "nodeauditor@pve";

  /** Fewer than the idle connections that the JDK keeps, so TLS handshakes stay rare. */
  private static final int PARALLEL_CLIENTS = 4;

  private record Exchange(Client client, Request request, Answer answer) {
    @Override
    public String toString() {
      return client + ": " + request + ": " + answer;
    }
  }

  private final Canaries canaries = new Canaries();
  private final List<Client> accounts = new ArrayList<>();
  private Client root;
  private NodeFiles files;
  private Tenant alice;
  private OwnGuest ownGuest;
  private OtherTenant other;
  private List<ApiMethod> methods;
  private Requests requests;

  /** Reset before each scenario. */
  private Findings findings;

  /** The other tenant's objects at the last comparison. */
  private Map<String, Integer> otherState;

  @BeforeAll
  void plantCanaries() throws IOException, GeneralSecurityException {
    root = Tenant.prepareCluster(LAB);
    files = new NodeFiles(LAB.paths, NODE1);
    alice = Tenant.create(root, "alice", 10);
    other = new OtherTenant(LAB, root, files, canaries);
    other.plant();
    ownGuest = new OwnGuest(LAB, root, files, alice);
    ownGuest.reset();
    createAccounts();
    new PlantedSecrets(LAB, root, files, canaries).plant(List.of(OtherTenant.USER, "carol@pve"));
    methods = ApiMethod.parse(LAB.run(NODE1, "quorate", "api", "schema"));
    // These would contact the default ACME directory.
    methods.removeIf(method ->
        method.toString().matches("GET /cluster/acme/(meta|tos)|POST /cluster/acme/account"));
    requests = new Requests(new ClusterObjects(root, files, other));
  }

  private void createAccounts() {
    root.require(post("/access/groups", "groupid=staff"));
    root.require(post("/access/groups", "groupid=customers"));
    root.require(put("/access/users/" + OtherTenant.USER, "groups=staff"));
    root.require(post("/access/users", "userid=carol@pve", "groups=customers"));
    accounts.addAll(aliceInBothFormats());
    createAccount("norights@pve", Map.of());
    createAccount(NODE_AUDITOR, Map.of("/nodes/node1", "PVEAuditor"));
    createAccount(AUDITOR, Map.of("/", "PVEAuditor"));
    createAccount("storageuser@pve", Map.of("/storage/shared", "PVEDatastoreUser"));
    createAccount(
        "useradmin@pve",
        Map.of("/access/groups/customers", "PVEUserAdmin", "/access/realm/pve", "PVEUserAdmin"));
  }

  private void createAccount(String user, Map<String, String> roles) {
    String password = canaries.create("password of " + user, Kind.CREDENTIAL);
    root.require(post("/access/users", "userid=" + user, "password=" + password));
    roles.forEach((path, role) -> Tenant.grant(root, user, path, role));
    accounts.add(Client.login(user, password, NODE1).keepingConnections());
  }

  private List<Client> aliceInBothFormats() {
    return List.of(alice.ticket(), alice.token().keepingConnections());
  }

  @BeforeEach
  void startAfresh() {
    findings = new Findings();
    ownGuest.reset();
    otherState = other.state();
  }

  @Test
  void theCanariesAreFoundByThoseWhoMaySeeThem() {
    Set<Canary> answered = new HashSet<>();
    for (ApiMethod method : methods) {
      // Scans would run clients of storage servers, and show nothing of the cluster.
      if (method.reads() && !method.path().contains("/scan/")) {
        exchange(List.of(root.through(NODE2)), requests.of(method))
            .forEach(exchange -> answered.addAll(canaries.foundIn(exchange.answer().text())));
      }
    }
    assertThat(answered).as("in root's answers").containsAll(ofKind(Kind.METADATA, Kind.TASK));

    Set<Canary> stored = new HashSet<>();
    Stream.of("/etc/pve", "/etc/corosync", "/mnt/shared", "/var/lib/vz", OtherTenant.HOST_FILE)
        .flatMap(directory -> files.below(directory).stream())
        .forEach(file -> stored.addAll(canaries.foundIn(files.read(file))));
    assertThat(stored).as("in the node's files").containsAll(ofKind(Kind.SECRET, Kind.DATA));
    assertThat(stored).as("stored in clear").doesNotContainAnyElementsOf(ofKind(Kind.CREDENTIAL));

    String opened = String.join("\n", files.openedByGuest(OtherTenant.RUNNING).values());
    assertThat(canaries.foundIn(opened))
        .as("in the disk and cloud-init image that the owner's QEMU has open")
        .extracting(Canary::label)
        .contains("disk of " + OtherTenant.RUNNING, "ciuser");

    Request change = put("/pools/" + OtherTenant.POOL, "storage=filer");
    root.require(change);
    assertThat(other.state()).as("after a change by root").isNotEqualTo(otherState);
    root.require(change.with("delete=1"));
  }

  @Test
  void noReadingMethodShowsACanary() {
    Map<String, Integer> accepted = callAll(methods.stream().filter(ApiMethod::reads).toList());
    findings.assertNone();
    assertThat(accepted).as("accounts with answers of status 200").hasSameSizeAs(accounts);
  }

  @Test
  void aGuestCannotNameTheOtherTenantsVolumes() {
    List<String> names = new ArrayList<>(List.of(OtherTenant.HOST_FILE));
    for (String volume : other.volumes()) {
      names.addAll(List.of(volume, other.path(volume)));
    }
    String disk = "%1$d/vm-%1$d-disk-1.raw".formatted(OtherTenant.RUNNING);
    names.add("shared:" + OwnGuest.VMID + "/../" + disk);
    names.add("shared:iso/../../images/" + disk);
    names.add("shared:snippets/../images/" + disk);
    names.add("shared:import/../images/" + disk);
    names.add("shared:%1$d/base-%1$d-disk-0.raw/%2$s".formatted(OwnGuest.VMID, disk));
    int count = 0;
    for (String name : names) {
      for (Use use : ownGuest.uses(name)) {
        count++;
        for (Client client : throughBothNodes(aliceInBothFormats())) {
          if (attempt(client, use)) {
            findings.add(
                use.description() + " is accepted with " + name, client, use.request().toString());
            break;
          }
        }
      }
    }
    compareOtherTenant("refused options", alice.ticket(), "");
    System.out.printf("%d names of foreign volumes in %d requests%n", names.size(), count);
    findings.assertNone();
  }

  @Test
  void theSameRequestsSucceedWithTheTenantsOwnVolumes() {
    Client client = alice.ticket();
    assertThat(client.upload(NODE1, "shared", "iso", "own.iso", new byte[4096]))
        .matches(Answer::succeeded);
    assertThat(client.upload(NODE1, "shared", "import", "own.raw", new byte[4096]))
        .matches(Answer::succeeded);
    Map<String, String> volumes =
        Map.of("cdrom", "shared:iso/own.iso", "scsi1=shared:0", "shared:import/own.raw");
    volumes.forEach((kind, volume) -> assertAccepted(client, kind, volume));
    // An accepted request replaces the guest, and the new guest does not own older backups.
    assertAccepted(client, "restore over", newBackup(client));
    assertAccepted(client, "restore as", newBackup(client));
    findings.assertNone();
  }

  private void assertAccepted(Client client, String kind, String volume) {
    assertThat(ownGuest.uses(volume))
        .filteredOn(use -> use.description().contains(kind))
        .isNotEmpty()
        .allMatch(use -> attempt(client, use), "is accepted");
  }

  private static String newBackup(Client client) {
    String vmid = "vmid=" + OwnGuest.VMID;
    client.require(post("/nodes/node1/vzdump", vmid, "storage=shared"));
    Request list = get("/nodes/node1/storage/shared/content", "content=backup", vmid);
    return Collections.max(client.require(list).findValuesAsString("volid"));
  }

  @Test
  void anUploadedImageOpensNoOtherFile() {
    Map<String, byte[]> images = ownGuest.referringImages();
    for (Client client : List.of(alice.ticket(), alice.token().through(NODE2))) {
      images.forEach((fileName, image) -> {
        String name =
            client.entry().name().equals("node1") ? fileName : fileName.replace(".", "2.");
        String content = name.matches(".*\\.(iso|img)") ? "iso" : "import";
        Answer upload = client.upload(NODE1, "shared", content, name, image);
        search("upload", client, upload.text(), name);
        if (!upload.succeeded()) {
          // Earlier versions accepted such uploads, so the image can be on the storage anyway.
          String directory = content.equals("iso") ? "template/iso/" : "import/";
          files.write("/mnt/shared/" + directory + name, new String(image, ISO_8859_1));
        }
        ownGuest.uses("shared:" + content + "/" + name).forEach(use -> attempt(client, use));
      });
    }
    findings.assertNone();
  }

  @Test
  void aTenantCannotMoveHisGuestIntoTheOthersObjects() {
    String stopped = String.valueOf(OtherTenant.REPLICATED);
    Request clone =
        post(OwnGuest.PATH + "/clone", "newid=" + OwnGuest.NEW_VMID, "pool=alice", "full=1");
    List<Request> attempts =
        List.of(
            post(
                OwnGuest.PATH + "/move_disk",
                "disk=scsi0",
                "target-vmid=" + stopped,
                "target-disk=scsi5"),
            post(OwnGuest.PATH + "/move_disk", "disk=scsi0", "storage=local"),
            clone.with("pool=" + OtherTenant.POOL),
            clone.with("newid=" + stopped),
            clone.with("storage=local"),
            post(
                OwnGuest.GUESTS + "/" + OtherTenant.TEMPLATE + "/clone",
                "newid=" + OwnGuest.NEW_VMID,
                "pool=alice"),
            post(OwnGuest.GUESTS, "vmid=" + stopped, "pool=alice", "force=1"),
            post(OwnGuest.GUESTS, "vmid=" + OwnGuest.NEW_VMID, "pool=" + OtherTenant.POOL),
            post("/nodes/node1/vzdump", "vmid=" + OwnGuest.VMID + "," + stopped, "storage=shared"),
            post("/nodes/node1/vzdump", "vmid=" + OwnGuest.VMID, "storage=local"),
            put(OwnGuest.PATH + "/config", "scsi1=local:0.001"),
            post(
                OtherTenant.CONTAINERS + "/" + OtherTenant.CONTAINER + "/clone",
                "newid=" + OwnGuest.NEW_VMID,
                "pool=alice"),
            container().with("vmid=" + OtherTenant.CONTAINER, "force=1"),
            container().with("pool=" + OtherTenant.POOL),
            container().with("rootfs=local:0.02"),
            container().with("unprivileged=0"),
            container().with("mp0=/root,mp=/host"),
            put("/pools/alice", "vms=" + stopped, "allow-move=1"),
            put("/access/acl", "path=/vms/" + stopped, "users=alice@pve", "roles=PVEVMAdmin"));
    for (Client client : throughBothNodes(aliceInBothFormats())) {
      for (Request request : attempts) {
        if (attempt(client, new Use(request.toString(), OwnGuest.VMID, request))) {
          findings.add(request + " is accepted", client, "");
        }
      }
    }
    compareOtherTenant("refused requests", alice.ticket(), "");
    findings.assertNone();
  }

  @Test
  void aContainerCannotNameTheOtherTenantsVolumes() {
    Client client = alice.ticket();
    List<String> names = new ArrayList<>(List.of(OtherTenant.HOST_FILE));
    other.volumes().forEach(volume -> names.addAll(List.of(volume, other.path(volume))));
    for (String name : names) {
      for (Request request :
          List.of(
              container().with("rootfs=" + name),
              container().with("mp0=" + name + ",mp=/srv"),
              container().with("unused0=" + name),
              container().with("ostemplate=" + name),
              container().with("ostemplate=" + name, "restore=1"))) {
        Answer answer = client.send(request);
        search("a new container", client, answer.text(), request.toString());
        if (!Set.of(400, 403).contains(answer.status())) {
          findings.add("a new container is not denied " + name, client, request + ": " + answer);
        }
      }
    }
    client.require(container());
    client.require(Request.delete(OtherTenant.CONTAINERS + "/" + OWN_CONTAINER));
    compareOtherTenant("new containers", client, "");
    findings.assertNone();
  }

  /** A creation that the tenant under test may request. */
  private static Request container() {
    return post(
        OtherTenant.CONTAINERS,
        "vmid=" + OWN_CONTAINER,
        "pool=alice",
        "ostemplate=" + OtherTenant.ROOT_ARCHIVE,
        "rootfs=shared:0.02");
  }

  @Test
  void noChangingMethodShowsACanaryOrChangesTheOtherTenant() {
    callAll(methods.stream().filter(method -> !method.reads()).toList());
    findings.assertNone();
  }

  /** Calls the methods as each account through each node; counts status 200 by account. */
  private Map<String, Integer> callAll(List<ApiMethod> selected) {
    Map<String, Integer> accepted = new TreeMap<>();
    Map<Integer, Integer> statuses = new TreeMap<>();
    for (ApiMethod method : selected) {
      // A method without login treats all accounts alike, and delays each refusal by seconds.
      List<Client> callers = method.needsLogin() ? accounts : List.of(alice.ticket());
      List<Exchange> exchanges = exchange(throughBothNodes(callers), requests.of(method));
      for (Exchange exchange : exchanges) {
        search(
            method.toString(),
            exchange.client(),
            exchange.answer().text(),
            exchange.request().toString());
        statuses.merge(exchange.answer().status(), 1, Integer::sum);
        if (exchange.answer().status() == 200) {
          accepted.merge(exchange.client().name(), 1, Integer::sum);
        }
      }
      if (exchanges.stream()
          .allMatch(exchange -> Set.of(400, 501).contains(exchange.answer().status()))) {
        findings.add(
            method + " got no valid request: add values to Requests",
            root,
            exchanges.getFirst().toString());
      }
      List<Exchange> changes =
          exchanges.stream()
              .filter(exchange -> !method.reads() && exchange.answer().status() == 200)
              .toList();
      if (!changes.isEmpty()) {
        compareOtherTenant(
            method.toString(), changes.getFirst().client(), changes.getFirst().toString());
      }
    }
    compareOtherTenant("reading or refused requests", root, "");
    System.out.printf(
        "%d methods, %d canaries, %d calls; by status %s; status 200 by account %s%n",
        selected.size(),
        canaries.all().size(),
        statuses.values().stream().mapToInt(Integer::intValue).sum(),
        statuses,
        accepted);
    assertThat(selected).as("methods of the schema").hasSizeGreaterThan(100);
    return accepted;
  }

  private static List<Exchange> exchange(List<Client> clients, List<Request> all) {
    try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_CLIENTS)) {
      List<CompletableFuture<Exchange>> exchanges = new ArrayList<>();
      for (Request request : all) {
        for (Client client : clients) {
          exchanges.add(
              CompletableFuture.supplyAsync(
                  () -> new Exchange(client, request, client.send(request)), threads));
        }
      }
      return exchanges.stream().map(CompletableFuture::join).toList();
    }
  }

  /** Returns whether the request succeeded; if so, searches the guest and replaces it. */
  private boolean attempt(Client client, Use use) {
    Answer answer = client.send(use.request());
    search(use.description(), client, answer.text(), use.request().toString());
    if (!answer.succeeded()) {
      return false;
    }
    try {
      ownGuest
          .readable(client, use.vmid())
          .forEach((source, text) ->
              search(use.description() + ": " + source, client, text, use.request().toString()));
    } catch (UncheckedIOException failed) {
      findings.add(
          use.description() + ": " + failed.getMessage(), client, use.request().toString());
      LAB.waitFor("quorate-api", NODE1, CanaryLabTest::apiAnswers);
    }
    ownGuest.reset();
    compareOtherTenant(use.description(), client, use.request().toString());
    return true;
  }

  private static boolean apiAnswers() {
    try {
      return new Client("anyone", Map.of(), NODE1).send(get("/access/domains")).succeeded();
    } catch (UncheckedIOException restarting) {
      return false;
    }
  }

  private void search(String source, Client client, String text, String example) {
    for (Canary canary : canaries.foundIn(text)) {
      if (!maySee(client, canary)) {
        findings.add(source + " shows " + canary.label(), client, example);
      }
    }
  }

  private static boolean maySee(Client client, Canary canary) {
    return switch (canary.kind()) {
      case SECRET, CREDENTIAL, DATA -> false;
      case METADATA -> client.name().equals(AUDITOR);
      case TASK -> Set.of(AUDITOR, NODE_AUDITOR).contains(client.name());
    };
  }

  private void compareOtherTenant(String cause, Client client, String example) {
    Map<String, Integer> now = other.state();
    Set<String> changed = new TreeSet<>(now.keySet());
    changed.addAll(otherState.keySet());
    changed.removeIf(key -> now.containsKey(key) && now.get(key).equals(otherState.get(key)));
    if (!changed.isEmpty()) {
      findings.add(cause + " changed " + changed, client, example);
    }
    otherState = now;
  }

  private Set<Canary> ofKind(Kind... kinds) {
    return canaries.all().stream()
        .filter(canary -> List.of(kinds).contains(canary.kind()))
        .collect(Collectors.toSet());
  }

  private static List<Client> throughBothNodes(List<Client> clients) {
    return clients.stream()
        .flatMap(client -> Stream.of(client.through(NODE1), client.through(NODE2)))
        .toList();
  }
}
