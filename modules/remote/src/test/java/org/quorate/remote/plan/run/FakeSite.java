package org.quorate.remote.plan.run;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.PropertyString;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.JsonData;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.remote.plan.HaOrder;
import org.quorate.remote.plan.PlanContext;
import org.quorate.remote.plan.PlanDefinition;
import org.quorate.remote.plan.PlanExchange;
import org.quorate.remote.plan.PlanGuests;
import org.quorate.remote.plan.PlanLink;
import org.quorate.remote.plan.PlanName;
import org.quorate.remote.plan.ResolvedPlan;
import org.quorate.tree.FileLock;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.Peer;
import org.quorate.tree.remote.RemoteApi;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteReplicas;
import org.quorate.tree.remote.RemoteSyncs;
import org.quorate.tree.remote.Remotes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One of two clusters, with the real plans and journal above simulated guests, replicas and claims.
 * A guest's disk is the number of its writes; it writes when it starts and when it shuts down.
 */
final class FakeSite {
  static final NodeName NODE = new NodeName("node1");

  /** Ends the daemon: nothing catches it, and no later call of the daemon has an effect. */
  static final class Crash extends Error {
    private static final long serialVersionUID = 1L;
  }

  /** May throw before or after any call of a port. */
  interface Faults {
    void at(FakeSite site, String call, boolean done) throws IOException, InterruptedException;
  }

  static final class Machine {
    final Map<String, String> options = new HashMap<>();
    int writes;
    int starts;
    boolean running;
    Optional<Boolean> ha = Optional.empty();
  }

  record Copy(RemoteReplicas.Point point, int writes, Map<String, String> options, boolean ha) {}

  final RemoteName name;
  final Map<GuestIdentity, ArrivalCheck.Risks> risks = new HashMap<>();
  final Map<VmId, Machine> machines = new TreeMap<>();
  final Map<GuestIdentity, GuestOwnership.Claim> claims = new TreeMap<>();
  final Map<GuestIdentity, List<Copy>> points = new TreeMap<>();
  final Map<String, Integer> networks = new HashMap<>();
  final Set<VmId> replicatedBack = new TreeSet<>();
  final Set<VmId> neverReady = new HashSet<>();

  /** The guests whose claims wait for the other cluster's confirmation. */
  final Set<VmId> unconfirmed = new HashSet<>();

  final List<String> events = new CopyOnWriteArrayList<>();
  final List<String> log = new CopyOnWriteArrayList<>();
  final List<String> violations = new CopyOnWriteArrayList<>();
  final PlanContext context;
  FakeSite other = this;
  Faults faults = (_, _, _) -> {};
  boolean allowsNetworkChecks = true;
  NodeName keeper = NODE;
  Optional<Message> behind = Optional.empty();
  volatile boolean crashed;
  PlanRuns runs;

  /** The error of the last task; empty text if it succeeded. */
  volatile String taskError = "";

  private final AtomicLong nowMs;
  private final int idOffset;
  private final Path directory;
  Journal journal;

  /** The only working node, which runs the plans. */
  private volatile NodeName node = NODE;

  /**
   * @param nowMs shared by both sites, and the lock of their simulated state
   * @param idOffset also the seconds by which its clock is ahead
   */
  FakeSite(String name, Path directory, AtomicLong nowMs, int idOffset) throws IOException {
    this.name = new RemoteName(name);
    this.directory = directory;
    this.nowMs = nowMs;
    this.idOffset = idOffset;
    Object fileLock = new Object();
    FileLock lock =
        (_, edit) -> {
          synchronized (fileLock) {
            fault("edit", false);
            edit.call();
            fault("edit", true);
          }
        };
    Tree tree = new Tree(Files.createDirectories(directory.resolve("pve")), Tree.LIMIT);
    context =
        new PlanContext(
            () -> Instant.ofEpochMilli(nowMs.get()).plusSeconds(idOffset),
            () -> Set.of(node),
            new SectionFile(tree, lock, PlanDefinition.FILE),
            port(Remotes.class, new Pairing()),
            port(GuestOwnership.class, new Claims()),
            port(RemoteSyncs.class, new Syncs()),
            port(RemoteReplicas.class, new Replicas()),
            port(PlanGuests.class, new Guests()),
            new Order(),
            port(PlanContext.PeerRights.class, new Rights()));
    restart();
  }

  /** The present node fails with its journal; the guests are on other nodes. */
  void continueOn(String name) {
    node = new NodeName(name);
    restart();
  }

  void restart() {
    crashed = false;
    journal = Journal.in(directory.resolve(node.value()));
    runs =
        new PlanRuns(
            context,
            node,
            journal,
            port(TestNetworks.class, new Networks()),
            time -> nowMs.addAndGet(time.toMillis()));
  }

  /** What the daemon does by itself; returns whether nothing is left to do. */
  boolean recover() throws IOException, InterruptedException {
    if (crashed) {
      restart();
    }
    try {
      for (Operation operation : journal.list(RunDriver.KIND)) {
        var unused = runs.recover(operation, progress());
      }
      runs.removeExpiredTests(log::add);
    } catch (Crash | IOException | Refused | InterruptedException again) {
      log.add("recovery: " + again);
      var cleared = Thread.interrupted(); // each attempt has its own thread
      return false;
    }
    return journal.list(RunDriver.KIND).isEmpty();
  }

  /** Its tasks end before they are returned. */
  PlanRuns.Requester requester() {
    return new PlanRuns.Requester(
        (type, id, user, body) -> {
          try {
            body.run(progress());
            taskError = "";
          } catch (Exception failed) {
            taskError = ErrorText.describe(failed);
            var cleared = Thread.interrupted();
          }
          return Upid.parse(
              "UPID:node1:00000001:00000001:00000001:" + type + ":" + id + ":root@pam:");
        },
        UserId.ROOT);
  }

  private Progress progress() {
    return new Progress() {
      @Override
      public void line(String text) {
        log.add(text);
      }

      @Override
      public void warn(String text) {
        log.add("WARN: " + text);
      }
    };
  }

  Peer peer() {
    return new Peer(other.name, "token");
  }

  /** The ID here of the guest that has this one in the first cluster. */
  VmId id(int guest) {
    return new VmId(guest + idOffset);
  }

  static GuestIdentity identity(int guest) {
    return new GuestIdentity("%016d".formatted(guest));
  }

  Machine machine(int guest) {
    return machines.getOrDefault(id(guest), new Machine());
  }

  /** A guest that has been synced once. */
  void add(int guest, boolean running, boolean ha, String net) throws IOException {
    Machine machine = new Machine();
    machine.running = running;
    machine.ha = ha ? Optional.of(true) : Optional.empty();
    machine.options.putAll(Map.of("name", "guest" + guest, "net0", net));
    machines.put(id(guest), machine);
    claims.put(
        identity(guest),
        new GuestOwnership.Claim(
            identity(guest), other.name, id(guest), 1, GuestOwnership.Role.OWNER, false));
    other.claims.put(
        identity(guest),
        new GuestOwnership.Claim(
            identity(guest), name, other.id(guest), 1, GuestOwnership.Role.STANDBY, false));
    var unused = new Syncs().sync(id(guest), other.name, Progress.SILENT);
  }

  private GuestOwnership.Claim become(
      GuestIdentity guest, GuestOwnership.Role role, long generation) {
    claims.put(
        guest,
        new GuestOwnership.Claim(
            guest, other.name, claims.get(guest).vmid(), generation, role, false));
    return claims.get(guest);
  }

  private void fault(String call, boolean done) throws IOException, InterruptedException {
    synchronized (nowMs) {
      if (crashed) {
        throw new Crash();
      }
      try {
        faults.at(this, call, done);
      } catch (Crash crash) {
        crashed = true;
        throw crash;
      }
    }
  }

  /** Calls the fake's method of the same name, between two chances of a fault. */
  private <T> T port(Class<T> type, Object fake) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> {
              List<Class<?>> declared = List.of(method.getExceptionTypes());
              try {
                fault(method.getName(), false);
                Object answer;
                synchronized (type == RemoteApi.class ? fake : nowMs) {
                  answer =
                      fake.getClass()
                          .getDeclaredMethod(method.getName(), method.getParameterTypes())
                          .invoke(fake, arguments);
                }
                fault(method.getName(), true);
                return answer;
              } catch (InvocationTargetException thrown) {
                throw thrown.getCause();
              } catch (IOException | InterruptedException injected) {
                throw declared.contains(injected.getClass()) ? injected : new Refused("injected");
              }
            }));
  }

  final class Pairing {
    List<RemoteName> names() {
      return List.of(other.name);
    }

    Optional<Peer> incoming(RemoteName remote) {
      return Optional.of(peer());
    }

    RemoteApi api(RemoteName remote) {
      return port(RemoteApi.class, new Api());
    }
  }

  final class Api {
    JsonNode call(String verb, String path, Map<String, String> parameters, Duration limit)
        throws IOException {
      try {
        other.fault("request", false);
        return JsonMapper.shared()
            .readTree(
                JsonData.text(
                    other.answer(verb, path, parameters.getOrDefault(PlanLink.DATA, ""))));
      } catch (Crash | InterruptedException down) {
        throw new IOException("connection reset");
      }
    }
  }

  private Object answer(String verb, String path, String data)
      throws IOException, InterruptedException {
    if (path.equals("/version")) {
      return Map.of();
    }
    String[] parts = path.substring(PlanLink.PATH.length() + 1).split("/", -1);
    PlanName plan = new PlanName(parts[0]);
    PlanExchange exchange = new PlanExchange(context);
    switch (parts.length == 1 ? verb : parts[1]) {
      case "PUT" -> {
        return exchange.receive(peer(), plan, PlanLink.parse(data, ResolvedPlan.class, name));
      }
      case "results" -> {
        return exchange.receiveResults(
            peer(), plan, PlanLink.parse(data, PlanLink.Results.class, name));
      }
      case "verify" -> {
        return runs.verify(peer(), plan, PlanLink.parse(data, PlanLink.Handover.class, name));
      }
      case "handover" ->
          runs.receive(
              peer(), plan, PlanLink.parse(data, PlanLink.Handover.class, name), requester());
      default -> exchange.receiveRemoval(peer(), plan);
    }
    return Map.of();
  }

  final class Claims {
    List<GuestOwnership.Claim> claims() {
      return List.copyOf(claims.values());
    }

    Optional<GuestOwnership.Claim> of(GuestIdentity guest) {
      return Optional.ofNullable(claims.get(guest));
    }

    GuestOwnership.Claim release(GuestIdentity guest) {
      return become(guest, GuestOwnership.Role.RELEASED, claims.get(guest).generation() + 1);
    }

    GuestOwnership.Claim accept(GuestIdentity guest, RemoteName from, long generation) {
      if (claims.get(guest).generation() >= generation) {
        throw new Refused("declined");
      }
      return become(guest, GuestOwnership.Role.OWNER, generation);
    }

    GuestOwnership.Outcome settle(GuestIdentity guest) {
      long generation = claims.get(guest).generation();
      if (other.crashed) {
        return GuestOwnership.Outcome.UNKNOWN;
      } else if (other.claims.get(guest).role() == GuestOwnership.Role.OWNER) {
        become(guest, GuestOwnership.Role.STANDBY, generation);
        return GuestOwnership.Outcome.THERE;
      }
      other.become(guest, GuestOwnership.Role.STANDBY, generation);
      become(guest, GuestOwnership.Role.OWNER, generation);
      return GuestOwnership.Outcome.HERE;
    }

    GuestOwnership.Claim takeOver(GuestIdentity guest) {
      if (claims.get(guest).role() == GuestOwnership.Role.OWNER) {
        unconfirmed.remove(claims.get(guest).vmid());
        return claims.get(guest);
      }
      return become(guest, GuestOwnership.Role.OWNER, claims.get(guest).generation() + 2);
    }
  }

  final class Syncs {
    List<RemoteSyncs.Status> statuses() {
      return machines.keySet().stream()
          .map(vmid ->
              new RemoteSyncs.Status(
                  vmid,
                  other.name,
                  "job",
                  true,
                  Duration.ofMinutes(1),
                  Optional.of(Instant.EPOCH),
                  Optional.empty(),
                  Optional.empty(),
                  List.of(),
                  Optional.empty()))
          .toList();
    }

    RemoteSyncs.Synced sync(VmId vmid, RemoteName remote, Progress progress) {
      Machine machine = machines.get(vmid);
      List<Copy> there =
          other.points.computeIfAbsent(identity(vmid.value() - idOffset), _ -> new ArrayList<>());
      RemoteReplicas.Point point =
          new RemoteReplicas.Point(
              (idOffset == 0 ? "p" : "q") + there.size(),
              other.context.clock().instant(),
              !machine.running);
      there.addFirst(
          new Copy(point, machine.writes, Map.copyOf(machine.options), machine.ha.isPresent()));
      return new RemoteSyncs.Synced(point.id(), 1000);
    }

    void protect(VmId vmid, RemoteName remote) {
      replicatedBack.add(vmid);
    }
  }

  final class Replicas {
    List<RemoteReplicas.Replica> all() {
      return points.entrySet().stream()
          .map(one ->
              new RemoteReplicas.Replica(
                  one.getKey(),
                  other.name,
                  GuestType.VM,
                  other.claims.get(one.getKey()).vmid(),
                  claims.get(one.getKey()).vmid(),
                  "replica",
                  keeper,
                  one.getValue().stream().map(Copy::point).toList(),
                  behind,
                  List.of()))
          .toList();
    }

    private Copy find(GuestIdentity guest, String point) {
      return points.get(guest).stream()
          .filter(copy -> copy.point().id().equals(point))
          .findAny()
          .orElseThrow(() -> new Refused("no such point"));
    }

    ArrivalCheck.Risks requireUsable(GuestIdentity guest, String point, NameMapping bridges) {
      var unused = find(guest, point);
      return risks.getOrDefault(guest, ArrivalCheck.Risks.NONE);
    }

    void leaveOfflineNode(GuestIdentity guest, boolean withDisks) {}

    boolean hasOnlySharedDisks(VmId guest) {
      return false;
    }

    List<String> bridges(GuestIdentity guest, String point) {
      return PropertyString.parse(find(guest, point).options().get("net0"), "model")
          .get("bridge")
          .stream()
          .toList();
    }

    private void restore(Machine machine, Copy copy, NameMapping bridges) {
      machine.writes = copy.writes();
      machine.options.putAll(copy.options());
      machine.options.remove("lock");
      PropertyString net = PropertyString.parse(copy.options().get("net0"), "model");
      net.get("bridge")
          .ifPresent(bridge ->
              machine.options.put("net0", net.with("bridge", bridges.of(bridge)).toString()));
    }

    GuestDefinition activate(
        GuestIdentity guest,
        String point,
        NameMapping bridges,
        String takeover,
        Progress progress) {
      GuestOwnership.Claim claim = claims.get(guest);
      Machine machine = machines.computeIfAbsent(claim.vmid(), _ -> new Machine());
      if (claim.role() != GuestOwnership.Role.OWNER || machine.running) {
        violations.add("activated " + claim + ", running: " + machine.running);
      }
      restore(machine, find(guest, point), bridges);
      return new GuestDefinition(
          GuestType.VM, claim.vmid(), "", Optional.empty(), find(guest, point).ha());
    }

    VmId copy(
        GuestIdentity guest, String point, NameMapping bridges, String marker, Progress progress) {
      Machine machine = new Machine();
      restore(machine, find(guest, point), bridges);
      machine.options.put("tags", marker);
      VmId vmid = new VmId(9000 + Integer.parseInt(guest.value()));
      machines.put(vmid, machine);
      return vmid;
    }
  }

  final class Guests {
    Map<VmId, PlanGuests.Guest> all() {
      Map<VmId, PlanGuests.Guest> all = new TreeMap<>();
      machines.forEach((vmid, machine) ->
          all.put(
              vmid,
              new PlanGuests.Guest(
                  vmid, GuestType.VM, NODE, new GuestSummary(Map.copyOf(machine.options)))));
      return all;
    }

    Optional<Set<VmId>> pool(String pool) {
      return Optional.of(Set.copyOf(machines.keySet())).filter(_ -> pool.equals("all"));
    }

    boolean isRunning(VmId vmid) {
      return machines.get(vmid).running;
    }

    String lastStart(VmId vmid) {
      return Integer.toString(machines.get(vmid).starts);
    }

    Optional<Boolean> isStartedByHa(VmId vmid) {
      return machines.getOrDefault(vmid, new Machine()).ha;
    }

    boolean isIgnoredByHa(VmId vmid) {
      return false;
    }

    void ignore(VmId vmid) {
      machines.get(vmid).ha = Optional.empty();
    }

    void manage(VmId vmid, boolean started) {
      machines.get(vmid).ha = Optional.of(started);
    }

    void start(VmId vmid, Progress progress) {
      Machine machine = machines.get(vmid);
      if (claims.values().stream()
          .anyMatch(
              claim -> claim.vmid().equals(vmid) && claim.role() != GuestOwnership.Role.OWNER)) {
        throw new Refused("not the owner");
      }
      if (unconfirmed.contains(vmid)) {
        throw new Refused("not confirmed");
      }
      if (machine.options.containsKey("lock")) {
        throw new Refused("locked");
      }
      if (!machine.running) {
        machine.running = true;
        machine.writes++;
        machine.starts++;
        machine.ha = machine.ha.map(_ -> true);
        events.add("start " + vmid);
      }
    }

    void shutDown(VmId vmid, Duration timeout, boolean force, Progress progress) {
      Machine machine = machines.get(vmid);
      machine.running = false;
      machine.writes += 100;
      machine.ha = machine.ha.map(_ -> false);
      events.add("shutdown " + vmid);
    }

    void configure(VmId vmid, Map<String, String> options) {
      machines.get(vmid).options.putAll(options);
    }

    void lock(VmId vmid) {
      machines.get(vmid).options.put("lock", RemoteReplicas.SWITCHOVER_LOCK);
    }

    void unlock(VmId vmid) {
      machines.get(vmid).options.remove("lock");
    }

    void destroy(VmId vmid, Progress progress) {
      machines.remove(vmid);
    }

    void probe(VmId vmid, String check) throws IOException {
      if (neverReady.contains(vmid)) {
        throw new IOException("connection refused");
      }
      events.add("ready " + vmid);
    }
  }

  final class Networks {
    String bridge(String test, int network) {
      return "test" + network;
    }

    void create(String test, int count, List<NodeName> nodes) {
      networks.put(test, count);
    }

    void remove(String test, NodeName node) {
      networks.remove(test);
    }

    void probe(VmId copy, String check, List<String> others, boolean resolve) throws IOException {
      new Guests().probe(copy, check);
    }
  }

  final class Rights {
    void requireBridge(Peer peer, String bridge) {
      if (!bridge.startsWith("vmbr")) {
        throw Refused.denied(Message.verbatim(bridge));
      }
    }

    boolean allowsNetworkChecks(RemoteName remote) {
      return allowsNetworkChecks;
    }
  }

  private static final class Order implements HaOrder {
    @Override
    public Check parse(String check) {
      return new Check(check.equals("agent") ? Check.Kind.AGENT : Check.Kind.NETWORK, 0, check);
    }

    @Override
    public Map<VmId, Start> defaults(Set<VmId> guests) {
      return Map.of();
    }
  }
}
