package org.quorate.api.remote.plans;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.quorate.access.store.AccessStore;
import org.quorate.access.users.UserEntry;
import org.quorate.api.Page;
import org.quorate.api.Verb;
import org.quorate.api.bulk.RootRequests;
import org.quorate.guest.ConfigLock;
import org.quorate.ha.manage.config.HaResources;
import org.quorate.ha.status.RequestedState;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.json.JsonData;
import org.quorate.operations.tasks.TaskSummary;
import org.quorate.remote.plan.PlanGuests;
import org.quorate.tree.remote.RemoteReplicas;

/** Controls a plan's guests through the methods of their nodes, which apply HA's rules. */
public record ClusterGuests(RootRequests nodes, HaResources ha, AccessStore users)
    implements PlanGuests {
  /** The HA manager needs a round or two to let a resource go. */
  private static final int HA_POLLS_MAX = 240;

  private static final Duration HA_POLL = Duration.ofMillis(250);

  @Override
  public Map<VmId, Guest> all() throws IOException {
    Map<VmId, Guest> guests = new TreeMap<>();
    ha.files()
        .tree()
        .guests()
        .all()
        .forEach(guest ->
            guests.put(
                guest.id(), new Guest(guest.id(), guest.type(), guest.node(), guest.config())));
    return guests;
  }

  Guest get(VmId vmid) throws IOException {
    return Optional.ofNullable(all().get(vmid)).orElseThrow(() -> ObjectKind.VM.missing(vmid));
  }

  private static String path(Guest guest, String rest) {
    return "/" + guest.type().apiName() + "/" + guest.vmid() + rest;
  }

  @Override
  public Optional<Set<VmId>> pool(String name) {
    return users.file().all(UserEntry.Pool.class).stream()
        .filter(pool -> pool.name().equals(name))
        .findAny()
        .map(pool ->
            pool.guests().stream()
                .filter(VmId::isValid)
                .map(VmId::parse)
                .collect(Collectors.toSet()));
  }

  @Override
  public boolean isRunning(VmId vmid) throws IOException {
    Guest guest = get(vmid);
    Object status = nodes.call(Verb.GET, guest.node(), path(guest, "/status/current"), Map.of());
    return !(status instanceof Map<?, ?> fields && "stopped".equals(fields.get("status")));
  }

  @Override
  public String lastStart(VmId vmid) throws IOException {
    Guest guest = get(vmid);
    Map<String, String> filter =
        Map.of(
            "source",
            "all",
            "vmid",
            vmid.toString(),
            "typefilter",
            guest.type() == GuestType.VM ? "qmstart" : "vzstart",
            "limit",
            "1");
    Object tasks = nodes.call(Verb.GET, guest.node(), "/tasks", filter);
    return guest.node()
        + JsonData.readList(tasks instanceof Page page ? page.rows() : tasks, TaskSummary.class)
            .stream()
            .map(TaskSummary::upid)
            .collect(Collectors.joining());
  }

  @Override
  public Optional<Boolean> isStartedByHa(VmId vmid) throws IOException {
    return requested(vmid)
        .filter(state -> state != RequestedState.IGNORED)
        .map(state -> state == RequestedState.STARTED);
  }

  private Optional<RequestedState> requested(VmId vmid) throws IOException {
    var managed = ha.files().resources().managed();
    return Optional.ofNullable(all().get(vmid))
        .map(found -> managed.get(found.type().service(vmid)))
        .map(config -> config.requested());
  }

  @Override
  public boolean isIgnoredByHa(VmId vmid) throws IOException {
    return ha.files()
        .resourcesConfig()
        .section(vmid.toString())
        .flatMap(resource -> resource.get("state"))
        .equals(Optional.of(RequestedState.IGNORED.text()));
  }

  @Override
  public void ignore(VmId vmid) throws IOException {
    if (requested(vmid).isPresent()) {
      request(get(vmid).type().service(vmid), RequestedState.IGNORED);
    }
  }

  @Override
  public void manage(VmId vmid, boolean started) throws IOException {
    if (!started && requested(vmid).equals(Optional.of(RequestedState.DISABLED))) {
      return;
    }
    request(
        get(vmid).type().service(vmid), started ? RequestedState.STARTED : RequestedState.STOPPED);
  }

  private void request(ServiceId sid, RequestedState state) throws IOException {
    Map<String, String> properties = Map.of("state", state.text());
    if (ha.files().resourcesConfig().section(sid.name()).isPresent()) {
      ha.change(sid, properties, List.of(), Optional.empty());
    } else {
      ha.add(sid, properties);
    }
  }

  @Override
  public void start(VmId vmid, Progress log) throws IOException, InterruptedException {
    if (isRunning(vmid)) {
      return;
    }
    Guest guest = get(vmid);
    nodes.task(Verb.POST, guest.node(), path(guest, "/status/start"), Map.of(), log);
    if (!isRunning(vmid)) { // a request to HA ends with a warning if HA cannot act now
      throw new ExplainedIOException(
          Message.of(
              "recovery.not-running",
              "it does not run after its start: see its task log and 'ha-manager status'"));
    }
  }

  /**
   * HA stops a guest by force after the timeout, so it must ignore one that is not to be forced.
   */
  @Override
  public void shutDown(VmId vmid, Duration timeout, boolean force, Progress log)
      throws IOException, InterruptedException {
    ServiceId sid = get(vmid).type().service(vmid);
    boolean ignored = !force && isStartedByHa(vmid).isPresent();
    if (ignored) {
      log.line("HA ignores " + sid + " during its shutdown");
      request(sid, RequestedState.IGNORED);
      for (int poll = 0; ha.files().managerStatus().services().containsKey(sid); poll++) {
        if (poll == HA_POLLS_MAX) {
          throw new ExplainedIOException(
              Message.of(
                  "recovery.ha-busy",
                  "the HA manager does not release {sid}: see 'ha-manager status'",
                  sid));
        }
        Thread.sleep(HA_POLL);
      }
    }
    if (isRunning(vmid) || isStartedByHa(vmid).orElse(false)) {
      Guest guest = get(vmid);
      nodes.task(
          Verb.POST,
          guest.node(),
          path(guest, "/status/shutdown"),
          Map.of("timeout", Long.toString(timeout.toSeconds()), "forceStop", Flag.text(force)),
          log);
    }
    if (ignored) {
      request(sid, RequestedState.STOPPED);
    }
  }

  @Override
  public void configure(VmId vmid, Map<String, String> options) throws IOException {
    Guest guest = get(vmid);
    var unused = nodes.call(Verb.PUT, guest.node(), path(guest, "/config"), options);
  }

  @Override
  public void lock(VmId vmid) throws IOException {
    if (!get(vmid).isSwitchingOver()) {
      configure(vmid, Map.of("lock", RemoteReplicas.SWITCHOVER_LOCK));
    }
  }

  @Override
  public void unlock(VmId vmid) throws IOException {
    Guest guest = get(vmid);
    LockedConfig config =
        JsonData.read(
            nodes.call(Verb.GET, guest.node(), path(guest, "/config"), Map.of()),
            LockedConfig.class);
    if (config.lock().equals(Optional.of(RemoteReplicas.SWITCHOVER_LOCK))) {
      configure(vmid, Map.of("delete", "lock", "skiplock", "1", "digest", config.digest()));
    } else if (config.lock().isPresent()) {
      throw new Refused(ConfigLock.message(guest.type(), vmid, config.lock().get()));
    }
  }

  private record LockedConfig(Optional<String> lock, String digest) {}

  @Override
  public void destroy(VmId vmid, Progress log) throws IOException, InterruptedException {
    Guest guest = get(vmid);
    if (isRunning(vmid)) {
      nodes.task(
          Verb.POST, guest.node(), path(guest, "/status/stop"), Map.of("skiplock", "1"), log);
    }
    nodes.task(
        Verb.DELETE, guest.node(), path(guest, ""), Map.of("skiplock", "1", "purge", "1"), log);
  }

  @Override
  public void probe(VmId vmid, String check) throws IOException {
    probe(vmid, Map.of("check", check));
  }

  void probe(VmId vmid, Map<String, String> parameters) throws IOException {
    var unused =
        nodes.call(Verb.POST, get(vmid).node(), RecoveryNodeMethods.PROBE + "/" + vmid, parameters);
  }
}
