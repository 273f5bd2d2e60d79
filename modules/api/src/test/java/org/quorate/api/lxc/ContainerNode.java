package org.quorate.api.lxc;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.access.users.Privileges;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.MethodTable;
import org.quorate.api.TasksAtOnce;
import org.quorate.api.Verb;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.wiring.GuestModulesWiring;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.UserId;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.node.Storages;
import org.quorate.tree.Quorum;
import org.quorate.tree.Tree;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** One node's container methods on a temporary directory, with tasks that run at once. */
final class ContainerNode {
  static final NodeName NODE = new NodeName("node1");
  static final String CONTAINERS = "/nodes/node1/lxc";
  static final String ROOT = "root@pam";

  /** Holds every privilege on every path, without being root@pam. */
  static final String ADMIN = "admin@pve";

  /** May audit CT 100 only. */
  static final String AUDITOR = "auditor@pve";

  /** Holds every privilege on the containers 100 and 101, and may allocate space. */
  static final String TENANT = "tenant@pve";

  private static final Map<String, Privileges.Held> USERS =
      Map.of(
          TENANT,
          (path, privilege) ->
              path.matches("/vms/10[01]") || privilege.equals("Datastore.AllocateSpace"),
          ADMIN,
          (path, privilege) -> true,
          AUDITOR,
          (path, privilege) -> path.equals("/vms/100") && privilege.equals("VM.Audit"));

  final List<String> log = new ArrayList<>();
  final ConsoleTickets consoles = new ConsoleTickets(System::nanoTime);
  final Path pve;
  final Path store;
  final GuestModulesWiring guests;
  final MethodTable table;

  /** The containers that HA manages, and what it was asked to do. */
  final Set<ServiceId> managed = new HashSet<>();

  final List<String> requests = new ArrayList<>();

  /** Why HA forbids a start that bypasses it. */
  Optional<String> obstacle = Optional.empty();

  /** Runs between a call's permission check and its task. */
  Runnable beforeTask = () -> {};

  ContainerNode(Path directory) throws IOException {
    pve = directory.resolve("pve");
    store = Files.createDirectories(directory.resolve("store"));
    Files.createDirectories(pve.resolve("nodes/node1/lxc"));
    Path storages =
        Files.writeString(
            pve.resolve("storage.cfg"),
            "dir: local\n\tpath " + store + "\n\tcontent rootdir,vztmpl,backup\n");
    guests =
        GuestModulesWiring.unguarded(
            GuestSettings.of(NODE, pve, directory.resolve("run")),
            new Storages(storages, NODE),
            ClusterPeers.ALONE,
            Quorum.of(() -> true));
    GuestRegistrations registrations =
        new GuestRegistrations(new Tree(pve, Tree.LIMIT), (file, edit) -> edit.call());
    table =
        new MethodTable(
            List.of(new ContainerMethodsWiring(guests, ha(), () -> "", registrations, consoles)),
            user -> Optional.ofNullable(USERS.get(user.toString())));
  }

  private HaRequests ha() {
    InvocationHandler answers =
        (ha, method, arguments) ->
            switch (method.getName()) {
              case "managed", "steered" -> managed.contains((ServiceId) arguments[0]);
              case "obstacle" -> obstacle;
              case "await", "awaitStart", "requireReady", "warning", "objection" ->
                  Optional.empty();
              case "isEnrolled", "destroyed" -> false;
              default -> {
                requests.add(method.getName() + " " + Arrays.toString(arguments));
                yield List.of();
              }
            };
    return (HaRequests)
        Proxy.newProxyInstance(
            HaRequests.class.getClassLoader(), new Class<?>[] {HaRequests.class}, answers);
  }

  Path file(int vmid) {
    return pve.resolve("nodes/node1/lxc/" + vmid + ".conf");
  }

  void write(int vmid, String config) {
    try {
      Files.writeString(file(vmid), config);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * @param request the verb and the path below {@link #CONTAINERS}: {@code GET /100/config}
   * @param parameters each as {@code NAME=VALUE}
   */
  Object call(String user, String request, String... parameters) {
    Tasks tasks =
        (type, id, caller, body) -> {
          beforeTask.run();
          return new TasksAtOnce(NODE, log).start(type, id, caller, body);
        };
    return call(tasks, user, request, parameters);
  }

  Object call(Tasks tasks, String user, String request, String... parameters) {
    Map<String, String> given = new LinkedHashMap<>();
    for (String parameter : parameters) {
      given.put(parameter.split("=", 2)[0], parameter.split("=", 2)[1]);
    }
    String[] words = request.split(" ", -1);
    MethodTable.Found found =
        table.find(Verb.valueOf(words[0]), CONTAINERS + (words.length > 1 ? words[1] : ""));
    return table.answer(
        found, new Caller(UserId.parse(user), "127.0.0.1", null, null, false), given, tasks);
  }

  /** A call as root, with its answer as JSON. */
  JsonNode get(String path, String... parameters) {
    return JsonMapper.shared().valueToTree(call(ROOT, "GET " + path, parameters));
  }

  /** A call whose task must succeed; returns the task's type. */
  String run(String user, String request, String... parameters) {
    String upid = String.valueOf(call(user, request, parameters));
    assertThat(log).last().as("%s", log).isEqualTo("TASK OK");
    return upid.split(":", -1)[5];
  }

  /** The status and text of a call that must be refused. */
  String refusal(String user, String request, String... parameters) {
    try {
      throw new AssertionError(request + " was answered with " + call(user, request, parameters));
    } catch (ApiException refused) {
      return refused.status() + " " + refused.sentence() + refused.errors();
    }
  }

  /** Writes a backup that has only a configuration, and returns its volume ID. */
  String backup(String config) {
    String name = "vzdump-lxc-100-2026_01_02-03_04_05.tar";
    try {
      Path content = store.resolveSibling("content");
      Files.writeString(
          Files.createDirectories(content.resolve("etc/vzdump")).resolve("pct.conf"), config);
      Path archive = Files.createDirectories(store.resolve("dump")).resolve(name);
      Process tar =
          new ProcessBuilder(
                  "tar",
                  "-cf",
                  archive.toString(),
                  "-C",
                  content.toString(),
                  "./etc/vzdump/pct.conf")
              .start();
      assertThat(tar.onExit().join().exitValue()).isZero();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return "local:backup/" + name;
  }
}
