package org.quorate.guest.network;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.guest.qemu.Tap;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.process.Program;

/** Makes and removes tap interfaces. One {@code ip -batch} per guest, its commands on stdin. */
public final class Taps {
  private static final Path INTERFACES = Path.of("/sys/class/net");
  private static final Duration LIMIT = Duration.ofSeconds(10);
  private static final String TAP = "tap";

  /** Bytes through a guest's cards, as the guest counts them. */
  public record Traffic(long in, long out) {}

  /** Whether the host has this bridge. */
  public boolean bridgeExists(String name) {
    return Files.isDirectory(INTERFACES.resolve(name).resolve("bridge"));
  }

  /** Why a bridge for which {@link #bridgeExists} is false cannot be used. */
  public String absence(String bridge) {
    return "bridge '" + bridge + "' does not exist on this node";
  }

  /** Why the card cannot be plugged in on this host now; empty if it can. */
  public Optional<String> refusal(Tap tap) throws IOException {
    if (!bridgeExists(tap.bridge())) {
      return Optional.of(absence(tap.bridge()));
    }
    try {
      var unused = Cabling.of(tap, Switch.of(INTERFACES, tap.bridge()));
      return Optional.empty();
    } catch (InvalidInput unfit) {
      return Optional.of(String.valueOf(unfit.getMessage()));
    }
  }

  /** The host's bridges and the size of the packets that they carry. */
  public Map<String, Integer> bridges() throws IOException {
    Map<String, Integer> bridges = new HashMap<>();
    if (Files.isDirectory(INTERFACES)) {
      try (DirectoryStream<Path> found = Files.newDirectoryStream(INTERFACES)) {
        for (Path each : found) {
          long mtu = Files.isDirectory(each.resolve("bridge")) ? counter(each.resolve("mtu")) : 0;
          if (mtu > 0) {
            bridges.put(String.valueOf(each.getFileName()), (int) mtu);
          }
        }
      }
    }
    return bridges;
  }

  /** Makes the interfaces anew and plugs them into their bridges. */
  public void make(VmId vmid, List<Tap> taps) throws IOException, InterruptedException {
    remove(vmid);
    for (Tap tap : taps) {
      add(tap);
    }
  }

  /** Makes one more and plugs it into its bridge. */
  public void add(Tap tap) throws IOException, InterruptedException {
    Cabling cabling = Cabling.of(tap, Switch.of(INTERFACES, tap.bridge()));
    run(cabling.links());
    if (!cabling.vlans().isEmpty()) {
      batch("bridge", cabling.vlans());
    }
    if (!cabling.limits().isEmpty()) {
      batch("tc", cabling.limits());
    }
  }

  /**
   * Moves the cable of a running guest to another bridge, or to other virtual networks of it.
   *
   * @return false when it must stay: the guest was told an MTU that the other bridge does not have
   */
  public boolean plug(Tap tap) throws IOException, InterruptedException {
    if (!mtu(tap.name()).equals(mtu(tap.bridge()))) {
      return false;
    }
    Cabling cabling = Cabling.of(tap, Switch.of(INTERFACES, tap.bridge()));
    List<String> links = new ArrayList<>(List.of("link set dev " + tap.name() + " nomaster"));
    links.addAll(cabling.moving(tap.name()));
    run(links);
    if (!cabling.vlans().isEmpty()) {
      batch("bridge", cabling.vlans());
    }
    return true;
  }

  /** Switches the host's end of a card on or off, where it has one. */
  public void link(String tap, boolean up) throws IOException, InterruptedException {
    if (Files.exists(INTERFACES.resolve(tap))) {
      run(List.of("link set dev " + tap + (up ? " up" : " down")));
    }
  }

  private static String mtu(String name) throws IOException {
    return ReadLimit.DEFAULT.readString(INTERFACES.resolve(name).resolve("mtu")).strip();
  }

  /** Removes one card's; one that is gone is fine. */
  public void remove(String tap) throws IOException, InterruptedException {
    List<String> commands = new ArrayList<>();
    for (String name : List.of(tap, Cabling.back(tap))) {
      if (Files.exists(INTERFACES.resolve(name))) {
        commands.add("link delete dev " + name);
      }
    }
    run(commands);
  }

  /** Removes every tap of the guest. */
  public void remove(VmId vmid) throws IOException, InterruptedException {
    List<String> commands = new ArrayList<>();
    for (String kind : List.of(TAP, "ifb")) {
      names(kind, vmid).forEach(name -> commands.add("link delete dev " + name));
    }
    run(commands);
  }

  /**
   * Limits a running guest's card anew.
   *
   * @param bytesPerSecond 0 takes the limit away
   */
  public void limit(String tap, long bytesPerSecond) throws IOException, InterruptedException {
    String back = Cabling.back(tap);
    if (Files.exists(INTERFACES.resolve(back))) {
      batch("tc", List.of("qdisc del dev " + tap + " root", "qdisc del dev " + tap + " ingress"));
      run(List.of("link delete dev " + back));
    }
    if (bytesPerSecond > 0 && Files.exists(INTERFACES.resolve(tap))) {
      run(Cabling.limiter(tap));
      batch("tc", Cabling.limits(tap, bytesPerSecond));
    }
  }

  /** What went through the guest's taps since they were made. */
  public Traffic traffic(VmId vmid) throws IOException {
    long in = 0;
    long out = 0;
    for (String name : names(TAP, vmid)) {
      Path statistics = INTERFACES.resolve(name).resolve("statistics");
      in += counter(statistics.resolve("tx_bytes"));
      out += counter(statistics.resolve("rx_bytes"));
    }
    return new Traffic(in, out);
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
    if (Files.isDirectory(INTERFACES)) {
      try (DirectoryStream<Path> found =
          Files.newDirectoryStream(INTERFACES, kind + vmid + "i[0-9]*")) {
        found.forEach(path -> names.add(String.valueOf(path.getFileName())));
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
}
