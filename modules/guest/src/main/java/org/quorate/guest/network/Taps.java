package org.quorate.guest.network;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.locks.ReentrantLock;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.guest.config.MacAddress;
import org.quorate.guest.config.Net;
import org.quorate.guest.firewall.GuestFirewall;
import org.quorate.linux.kernel.InterfaceTraffic;
import org.quorate.linux.process.Program;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;

/** Creates and removes tap interfaces, and the VLAN bridges and rate limits that they need. */
public final class Taps {
  private static final Path INTERFACES = Path.of("/sys/class/net");
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final String TAP = "tap";

  private static final Pattern CREATION = Pattern.compile("link add (?:link \\S+ )?name (\\S+) .*");

  /** Makes reading the host's interfaces and changing them atomic. */
  private static final ReentrantLock LOCK = new ReentrantLock();

  private final MissingBridgeReason absence;

  private final PortFilter filter;

  /**
   * @param etcPve normally {@code /etc/pve}
   */
  public Taps(Path etcPve, GuestFirewall firewall) {
    filter = new PortFilter(firewall);
    absence = new MissingBridgeReason(Path.of("/"), etcPve);
  }

  public PortFilter filter() {
    return filter;
  }

  /** Runs work while no other thread creates or moves an interface. */
  public <T> T exclusively(Uninterruptible.Work<T> work) throws IOException, InterruptedException {
    LOCK.lockInterruptibly();
    try {
      return work.run();
    } finally {
      LOCK.unlock();
    }
  }

  /** The host's interfaces now. */
  public Topology topology() throws IOException {
    return Topology.of(INTERFACES);
  }

  /** The bytes through a guest's NICs, from the guest's point of view. */
  public record Traffic(long in, long out) {}

  /** Whether the host has this bridge. */
  public boolean bridgeExists(String name) {
    return Files.isDirectory(INTERFACES.resolve(name).resolve("bridge"));
  }

  /** Whether a VM with this ID has an interface on the host. */
  public boolean exist(VmId vmid) throws IOException {
    return !names(TAP, vmid).isEmpty() || !names("ifb", vmid).isEmpty();
  }

  /** Why a bridge for which {@link #bridgeExists} is false cannot be used. */
  public Message absence(String bridge) {
    return absence.of(bridge);
  }

  /** Why the NIC cannot be attached on this host now; empty if it can. */
  public Optional<Message> refusal(Tap tap) throws IOException {
    if (!bridgeExists(tap.bridge())) {
      return Optional.of(absence(tap.bridge()));
    }
    try {
      var unused = TapCommands.of(tap, Bridge.of(INTERFACES, tap.bridge()));
      return Optional.empty();
    } catch (InvalidInput unfit) {
      return Optional.of(ErrorText.message(unfit));
    }
  }

  /** Whether attaching the NIC would create a bridge for its VLAN. */
  public boolean createsBridge(Tap tap) throws IOException {
    String master = TapCommands.of(tap, Bridge.of(INTERFACES, tap.bridge())).master();
    return !bridgeExists(master);
  }

  /** The host's bridges and their MTUs. */
  public Map<String, Integer> bridges() throws IOException {
    Map<String, Integer> bridges = new HashMap<>();
    for (String name : Bridge.names(INTERFACES)) {
      if (!Topology.isGuestPort(name) && bridgeExists(name)) {
        long mtu = counter(INTERFACES.resolve(name).resolve("mtu"));
        if (mtu > 0) {
          bridges.put(name, (int) mtu);
        }
      }
    }
    return bridges;
  }

  /** Recreates the interfaces and attaches them to their bridges. */
  public void attachAll(VmId vmid, List<Tap> taps) throws IOException, InterruptedException {
    detachAll(vmid);
    filter.admit(vmid, taps.stream().flatMap(tap -> tap.filtered().stream()).toList());
    for (Tap tap : taps) {
      create(tap);
    }
  }

  /** Creates one more interface and attaches it to its bridge. */
  public void attach(Tap tap) throws IOException, InterruptedException {
    filter.update(tap.guest(), tap.name(), tap.filtered());
    create(tap);
  }

  private void create(Tap tap) throws IOException, InterruptedException {
    TapCommands cabling =
        exclusively(() -> {
          TapCommands made = TapCommands.of(tap, Bridge.of(INTERFACES, tap.bridge()));
          TapDevice.create(tap);
          connect(tap, made.links(), made.vlans(), () -> TapDevice.join(tap, made.master()));
          TapDevice.activate(tap);
          return made;
        });
    if (!cabling.limits().isEmpty()) {
      batch("tc", cabling.limits());
    }
  }

  /** Admits a port that need not exist yet, creates its VLAN bridge, and returns its commands. */
  TapCommands prepareBridge(Tap port) throws IOException, InterruptedException {
    filter.update(port.guest(), port.name(), port.filtered());
    return exclusively(() -> {
      Bridge bridge = Bridge.of(INTERFACES, port.bridge());
      TapCommands commands = TapCommands.of(port, bridge);
      if (port.tag().isPresent() && !bridge.aware()) {
        connect(port, TapCommands.uplinks(port, bridge), List.of());
      }
      return commands;
    });
  }

  /** Removes interfaces that the kernel may be removing at the same time. */
  void removeVanishing(String kind, VmId vmid) throws IOException, InterruptedException {
    for (String name : names(kind, vmid)) {
      try {
        run(List.of("link delete dev " + name));
      } catch (IOException failed) {
        if (!ErrorText.describe(failed).matches("(?s).*(Cannot find|No such) device.*")) {
          throw failed;
        }
      }
    }
  }

  /**
   * Moves a running guest's tap to another bridge or to other VLANs.
   *
   * @return false if it cannot move: the guest was given an MTU that the other bridge does not have
   */
  private boolean plug(Tap tap) throws IOException, InterruptedException {
    if (!mtu(tap.name()).equals(mtu(tap.bridge()))) {
      return false;
    }
    filter.admit(tap);
    return exclusively(() -> {
      replug(tap);
      return true;
    });
  }

  /**
   * Attaches a running guest's network device to the bridge and VLANs that {@code card} names.
   *
   * @return why the change has to wait for the next start; empty if it was made
   */
  public Optional<String> reattach(VmId vmid, Net card) throws IOException, InterruptedException {
    String bridge = card.bridge().orElseThrow();
    Map<String, Integer> bridges = bridges();
    if (!bridges.containsKey(bridge)) {
      return Optional.of(absence(bridge).text());
    }
    Tap tap = Tap.of(vmid, card, bridge, card.mac().orElseThrow(), bridges);
    return plug(tap)
        ? Optional.empty()
        : Optional.of(
            "bridge '"
                + bridge
                + "' has a different MTU than the network device of the running VM");
  }

  private void replug(Tap tap) throws IOException, InterruptedException {
    TapCommands cabling = TapCommands.of(tap, Bridge.of(INTERFACES, tap.bridge()));
    List<String> links = new ArrayList<>(List.of("link set dev " + tap.name() + " nomaster down"));
    links.addAll(cabling.moving(tap));
    connect(tap, links, cabling.vlans());
  }

  /** Nothing comes up before it is isolated from the host, and is in its VLAN. */
  private static void connect(Tap tap, List<String> links, List<String> vlans)
      throws IOException, InterruptedException {
    connect(tap, links, vlans, () -> {});
  }

  /**
   * @param whileDown runs when the interfaces exist
   */
  private static void connect(
      Tap tap, List<String> links, List<String> vlans, TapDevice.Step whileDown)
      throws IOException, InterruptedException {
    List<String> first = new ArrayList<>();
    List<String> last = new ArrayList<>();
    for (String command : links) {
      (command.endsWith(" up") ? last : first).add(command);
      Matcher created = CREATION.matcher(command);
      if (created.matches()) {
        first.add("link set dev " + created.group(1) + " alias " + Topology.ALIAS);
      }
    }
    run(first);
    whileDown.run();
    isolate(tap);
    if (!vlans.isEmpty()) {
      batch("bridge", vlans);
    }
    run(last);
  }

  private static void isolate(Tap tap) throws IOException {
    HostIsolation.apply(tap.name());
    if (tap.tag().isPresent()) {
      int tag = tap.tag().getAsInt();
      String bridge = TapCommands.vlanBridge(tap.bridge(), tag);
      if (Files.exists(INTERFACES.resolve(bridge)) && !HostIsolation.hasAddress(bridge)) {
        HostIsolation.require(bridge);
        for (String port : Bridge.names(INTERFACES.resolve(bridge).resolve("brif"))) {
          if (port.endsWith("." + tag) && !HostIsolation.hasAddress(port)) {
            HostIsolation.apply(port);
          }
        }
      }
    }
  }

  /** Ends the isolation of VLAN interfaces on which the host has been given an address since. */
  public void liftIsolation(Topology now) throws IOException {
    for (Map.Entry<String, Topology.Link> link : now.links().entrySet()) {
      if (link.getValue().addressed()) {
        HostIsolation.lift(link.getKey());
      }
    }
  }

  /** Admits those of a running guest's ports that have lost their bridge. */
  public void admitDetached(VmId vmid, Uninterruptible.Work<List<GuestFirewall.Port>> ports)
      throws IOException, InterruptedException {
    filter.readmit(vmid, exclusively(() -> ports.run().stream().filter(Taps::isDetached).toList()));
  }

  private static boolean isDetached(GuestFirewall.Port port) {
    Path device = INTERFACES.resolve(port.name());
    return Files.exists(device) && !Files.exists(device.resolve("master"));
  }

  /**
   * Restores the connection of a running guest's NIC. One that was attached to another bridge by
   * hand stays there. Call {@link #exclusively}, after {@link #admitDetached}.
   *
   * @param before the host's interfaces at the previous call
   * @return whether anything had to be reconnected
   * @throws IOException if the NIC stays disconnected
   */
  public boolean repair(VmId vmid, String name, Net card, Topology before)
      throws IOException, InterruptedException {
    String bridge = card.bridge().orElseThrow();
    if (!Files.exists(INTERFACES.resolve(name))) {
      return false;
    }
    Tap tap =
        new Tap(
            name,
            bridge,
            new MacAddress(
                ReadLimit.DEFAULT
                    .readString(INTERFACES.resolve(name).resolve("address"))
                    .strip()
                    .toUpperCase(Locale.ROOT)),
            OptionalInt.empty(),
            card.linkDown(),
            card.tag(),
            card.trunks(),
            false,
            0,
            vmid,
            Optional.empty());
    isolate(tap); // also for guests that 0.2.0 has started
    Path link = INTERFACES.resolve(name).resolve("master");
    String master = Files.exists(link) ? String.valueOf(link.toRealPath().getFileName()) : "";
    if (!bridgeExists(bridge)) {
      if (master.isEmpty()) {
        throw new IOException(absence(bridge).text());
      }
      return false;
    }
    Bridge now = Bridge.of(INTERFACES, bridge);
    if (tap.tag().isPresent()
        && master.equals(TapCommands.vlanBridge(bridge, tap.tag().getAsInt()))) {
      return repairVlanBridge(tap, master, now);
    }
    boolean switched = before.link(bridge).isPresent() && before.isAware(bridge) != now.aware();
    boolean untagged = tap.tag().isPresent() && !now.aware();
    if (master.isEmpty() || (master.equals(bridge) && (switched || untagged))) {
      // Done first: if the rest fails, the wrong VLAN would be worse than none.
      run(List.of("link set dev " + name + " nomaster"));
      replug(tap);
      return true;
    }
    return false;
  }

  /**
   * Deletes the unused VLAN bridges of a bridge that has become VLAN-aware: their uplinks would
   * take that VLAN's frames away from it.
   */
  public void removeObsoleteVlans() throws IOException, InterruptedException {
    var unused =
        exclusively(() -> {
          Topology now = topology();
          List<String> obsolete = new ArrayList<>();
          for (String name : now.links().keySet()) {
            if (now.isOurs(name)
                && now.isAware(name.replaceFirst("v[0-9]+$", ""))
                && now.ports(name).stream().allMatch(now::isOurs)) {
              obsolete.addAll(now.ports(name));
              obsolete.add(name);
            }
          }
          run(obsolete.stream().map(name -> "link delete dev " + name).toList());
          return obsolete;
        });
  }

  /**
   * A VLAN bridge follows the uplinks of its bridge, and is removed when that becomes VLAN-aware.
   */
  private boolean repairVlanBridge(Tap tap, String own, Bridge bridge)
      throws IOException, InterruptedException {
    Topology now = topology();
    List<String> uplinks =
        now.ports(own).stream()
            .filter(port -> !port.startsWith(TAP) && !port.matches(Veths.PREFIX + "[0-9]+i[0-9]+"))
            .toList();
    if (!now.isOurs(own) && !uplinks.isEmpty()) {
      return false; // the administrator's, or one of 0.2.0 that still works
    }
    List<String> wanted =
        bridge.aware()
            ? List.of()
            : bridge.uplinks().stream().map(uplink -> uplink + "." + tap.tag().getAsInt()).toList();
    List<String> stale =
        uplinks.stream().filter(now::isOurs).filter(port -> !wanted.contains(port)).toList();
    run(stale.stream().map(port -> "link delete dev " + port).toList());
    if (bridge.aware()) {
      replug(tap);
    } else if (!uplinks.containsAll(wanted)) {
      connect(tap, TapCommands.uplinks(tap, bridge), List.of());
    } else {
      return false;
    }
    return true;
  }

  /** Sets a NIC's tap interface up or down, if it has one. */
  public void link(String tap, boolean up) throws IOException, InterruptedException {
    if (Files.exists(INTERFACES.resolve(tap))) {
      run(List.of("link set dev " + tap + (up ? " up" : " down")));
    }
  }

  private static String mtu(String name) throws IOException {
    return ReadLimit.DEFAULT.readString(INTERFACES.resolve(name).resolve("mtu")).strip();
  }

  /** Removes one NIC's tap; a missing one is no error. */
  public void detach(VmId vmid, String tap) throws IOException, InterruptedException {
    List<String> commands = new ArrayList<>();
    for (String name : List.of(tap, TapCommands.back(tap))) {
      if (Files.exists(INTERFACES.resolve(name))) {
        commands.add("link delete dev " + name);
      }
    }
    run(commands);
    filter.release(vmid, tap);
  }

  /** Removes every tap of the guest. */
  public void detachAll(VmId vmid) throws IOException, InterruptedException {
    List<String> commands = new ArrayList<>();
    for (String kind : List.of(TAP, "ifb")) {
      names(kind, vmid).forEach(name -> commands.add("link delete dev " + name));
    }
    run(commands);
    filter.release(vmid);
  }

  /**
   * Changes the rate limit of a running guest's NIC.
   *
   * @param bytesPerSecond 0 removes the limit
   */
  public void limit(String tap, long bytesPerSecond) throws IOException, InterruptedException {
    String back = TapCommands.back(tap);
    if (Files.exists(INTERFACES.resolve(back))) {
      batch("tc", List.of("qdisc del dev " + tap + " root", "qdisc del dev " + tap + " ingress"));
      run(List.of("link delete dev " + back));
    }
    if (bytesPerSecond > 0 && Files.exists(INTERFACES.resolve(tap))) {
      run(TapCommands.limiter(tap));
      batch("tc", TapCommands.limits(tap, bytesPerSecond));
    }
  }

  /** The traffic through all guests' taps since they were created. */
  public Counters counters() throws IOException {
    return counters(TAP);
  }

  Counters counters(String kind) throws IOException {
    return new Counters(
        kind,
        InterfaceTraffic.parse(
            ReadLimit.DEFAULT.readString(
                Path.of("/proc/self/net/dev"), StandardCharsets.ISO_8859_1),
            name -> name.startsWith(kind)));
  }

  /** One reading of all interfaces, for the guests whose interfaces have this prefix. */
  public record Counters(String kind, NavigableMap<String, InterfaceTraffic> interfaces) {
    public static final Counters NONE = new Counters("", Collections.emptyNavigableMap());

    public Traffic of(VmId vmid) {
      String prefix = kind + vmid + "i";
      long in = 0;
      long out = 0;
      for (InterfaceTraffic port :
          interfaces.subMap(prefix + "0", prefix + ":").values()) { // any digit
        in += port.sent();
        out += port.received();
      }
      return new Traffic(in, out);
    }
  }

  private static long counter(Path file) {
    try {
      return Long.parseLong(ReadLimit.DEFAULT.readString(file).strip());
    } catch (IOException | NumberFormatException gone) {
      return 0;
    }
  }

  private static List<String> names(String kind, VmId vmid) throws IOException {
    List<String> names = new ArrayList<>();
    String prefix = kind + vmid + "i";
    for (String name : Bridge.names(INTERFACES)) {
      if (name.startsWith(prefix) && name.substring(prefix.length()).matches("[0-9].*")) {
        names.add(name);
      }
    }
    return names;
  }

  private static void run(List<String> commands) throws IOException, InterruptedException {
    if (commands.isEmpty()) {
      return;
    }
    batch("ip", commands);
  }

  private static void batch(String program, List<String> commands)
      throws IOException, InterruptedException {
    Program.Result result =
        Program.run(List.of(program, "-batch", "-"), String.join("\n", commands) + "\n", LIMIT);
    if (result.exitCode() != 0) {
      throw new IOException("network set-up failed: " + result.errors().replace('\n', ' '));
    }
  }

  /** Refuses NICs whose bridge does not exist on this node. */
  public void requireBridges(List<Tap> cards) {
    for (Tap card : cards) {
      if (!bridgeExists(card.bridge())) {
        throw new Refused(absence(card.bridge()));
      }
    }
  }
}
