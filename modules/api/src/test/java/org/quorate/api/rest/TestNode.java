package org.quorate.api.rest;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.access.ldap.DirectoryRealm;
import org.quorate.access.login.LoginLog;
import org.quorate.access.login.PasswordConfirmation;
import org.quorate.access.login.Realms;
import org.quorate.access.realm.PasswordCheck;
import org.quorate.access.realm.PveRealm;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.access.token.ApiTokens;
import org.quorate.api.Dispatcher;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.OnBehalf;
import org.quorate.api.access.AccessMethods;
import org.quorate.api.access.AclMethods;
import org.quorate.api.access.DomainMethods;
import org.quorate.api.access.FactorMethods;
import org.quorate.api.access.GroupMethods;
import org.quorate.api.access.OpenIdMethods;
import org.quorate.api.access.RoleMethods;
import org.quorate.api.access.SyncJobMethods;
import org.quorate.api.access.SyncMethods;
import org.quorate.api.access.TokenMethods;
import org.quorate.api.access.UserMethods;
import org.quorate.api.access.Welcome;
import org.quorate.api.console.Consoles;
import org.quorate.api.console.NodeConsoles;
import org.quorate.api.forward.HttpsNodes;
import org.quorate.api.host.ShellMethods;
import org.quorate.api.pki.ClusterKeys;
import org.quorate.api.pki.NodeTls;
import org.quorate.api.qemu.ConsoleMethods;
import org.quorate.api.reserve.Reserves;
import org.quorate.api.tasks.TaskMethods;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.vm.Guests;
import org.quorate.model.NodeName;
import org.quorate.model.tls.TicketKeys;
import org.quorate.model.tree.SectionFile;
import org.quorate.model.tree.Tree;
import org.quorate.operations.tasks.TaskList;
import org.quorate.operations.tasks.TaskScope;
import org.quorate.storage.node.Storages;

/** A node's API on a free loopback port, with its files in a temporary directory. */
public final class TestNode implements AutoCloseable {
  public static final String PASSWORD = "correct horse";

  public final NodeName name;
  public final NodeTls tls;
  public final TaskList tasks;
  public final MethodTable table;
  public final Sessions sessions;
  public final HttpsNodes others;
  public final List<String> failures = new ArrayList<>();
  public final Map<NodeName, HttpsNodes.Address> peers = new ConcurrentHashMap<>();
  public final Consoles consoles = new Consoles(System::nanoTime);

  /** Whether nodes of Proxmox VE are in the cluster. */
  public volatile boolean foreign;

  private final RestServer server;

  /** Starts a node whose /etc/pve is {@code etcPve}; nodes of one cluster share it. */
  public TestNode(String node, Path etcPve, Path logs, MethodSet... more) throws IOException {
    this(node, etcPve, logs, Duration.ofMillis(50), more);
  }

  public TestNode(String node, Path etcPve, Path logs, Duration refusalDelay, MethodSet... more)
      throws IOException {
    name = new NodeName(node);
    Files.createDirectories(etcPve);
    SharedKeys.into(etcPve, name);
    ClusterKeys keys = new ClusterKeys(etcPve);
    keys.ensure(name, List.of("127.0.0.1"), Instant.now());
    tls = NodeTls.load(keys, name);
    TicketKeys ticketKeys = keys.ticketKeys();
    AccessStore users =
        new AccessStore(
            new Tree(etcPve, Tree.LIMIT), (file, edit) -> edit.call(), InstantSource.system());
    ApiTokens apiTokens = new ApiTokens(users, () -> foreign);
    PveRealm pve = new PveRealm(users);
    sessions = new Sessions(() -> ticketKeys, users, apiTokens, InstantSource.system());
    tasks =
        TaskList.open(name, logs.resolve(node), InstantSource.system(), () -> {}, TaskScope.NONE);
    others = new HttpsNodes(tls, peer -> Optional.ofNullable(peers.get(peer)));
    List<MethodSet> sets = new ArrayList<>(List.of(more));
    RealmFile realmFile = new RealmFile(users);
    Realms realms = new Realms(TestNode::check, pve, new DirectoryRealm(realmFile));
    sets.add(new DomainMethods(users, realmFile));
    Welcome welcome = new Welcome(sessions, users, () -> Optional.of("demo"));
    SecondFactors factors = new SecondFactors(users, InstantSource.system());
    PasswordConfirmation confirmation = new PasswordConfirmation(realms, new Log(), refusalDelay);
    sets.add(
        new AccessMethods(sessions, realms, pve, users, factors, new Log(), welcome, confirmation));
    sets.add(new OpenIdMethods(realmFile, users, sessions, welcome, new Log()));
    SyncMethods sync = new SyncMethods(realmFile, users);
    sets.add(sync);
    sets.add(
        new SyncJobMethods(
            new SectionFile(new Tree(etcPve, Tree.LIMIT), (file, edit) -> edit.call(), "jobs.cfg"),
            sync,
            () -> true,
            InstantSource.system()));
    sets.add(new FactorMethods(users, factors, confirmation));
    sets.add(new UserMethods(users, pve));
    sets.add(new TokenMethods(users, apiTokens));
    sets.add(new GroupMethods(users));
    sets.add(new RoleMethods(users));
    sets.add(new AclMethods(users));
    sets.add(new TaskMethods(tasks));
    Guests none =
        new Guests(
            GuestSettings.of(name, etcPve, logs.resolve("run")),
            new Storages(etcPve.resolve("storage.cfg"), name));
    sets.add(new ConsoleMethods(none, consoles));
    sets.add(new ShellMethods(consoles));
    table = new MethodTable(new Reserves(new Tree(etcPve, Tree.LIMIT)).applyTo(sets), users);
    Dispatcher dispatcher = new Dispatcher(name, table, tasks, others, OnBehalf.NOBODY);
    server =
        RestServer.start(
            new RestServer.Listen(InetAddress.getLoopbackAddress(), 0, refusalDelay),
            tls,
            dispatcher,
            sessions,
            new NodeConsoles(name, consoles, others::console));
  }

  public int port() {
    return server.port();
  }

  public HttpsNodes.Address address() {
    return new HttpsNodes.Address("127.0.0.1", port());
  }

  public RawHttps client() {
    return new RawHttps(tls.asking(name), port());
  }

  private static PasswordCheck.Answer check(String user, String password, String client) {
    return password.equals(PASSWORD)
        ? new PasswordCheck.Answer.Right()
        : new PasswordCheck.Answer.Wrong("Authentication failure");
  }

  @Override
  public void close() {
    server.close();
  }

  private final class Log implements LoginLog {
    @Override
    public void failure(String line) {
      failures.add(line);
    }

    @Override
    public void success(String line) {}
  }
}
