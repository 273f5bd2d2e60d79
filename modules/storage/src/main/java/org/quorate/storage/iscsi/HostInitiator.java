package org.quorate.storage.iscsi;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.DiskSize;
import org.quorate.storage.block.ProgramRunner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host's initiator, open-iscsi. Its LUNs are host block devices, usable with LVM and multipath.
 */
final class HostInitiator implements Initiator {
  private static final Logger LOG = LoggerFactory.getLogger(HostInitiator.class);
  private static final Pattern LUN = Pattern.compile(".*-lun-([0-9]+)");

  /**
   * Device names that are identical on every host; those with a vendor name are meant for humans.
   */
  private static final String SAME_EVERYWHERE = "scsi-3";

  /** Status queries come every few seconds; they look for missing paths only this often. */
  private static final Duration PATH_CHECK = Duration.ofMinutes(1);

  /** When this process last looked for each target's missing paths, by {@link System#nanoTime}. */
  private static final Map<IscsiTarget, Long> PATHS_CHECKED = new ConcurrentHashMap<>();

  private final ProgramRunner programs;
  private final Sessions sessions;
  private final IscsiTarget target;
  private final Path disks;

  /**
   * @param disks normally {@code /dev/disk}
   */
  HostInitiator(ProgramRunner programs, IscsiTarget target, Path disks) {
    this.programs = programs;
    this.sessions = new Sessions(programs, target);
    this.target = target;
    this.disks = disks;
  }

  /** Logs in on all paths, so that the target's LUNs appear. */
  void login() throws IOException {
    Long checked = PATHS_CHECKED.get(target);
    if (devices().isEmpty()) {
      rediscover();
    } else if (checked == null || System.nanoTime() - checked > PATH_CHECK.toNanos()) {
      PATHS_CHECKED.put(target, System.nanoTime());
      sessions.login(false);
    }
  }

  @Override
  public void rediscover() throws IOException {
    PATHS_CHECKED.put(target, System.nanoTime());
    sessions.login(true);
    rescan();
  }

  private void rescan() throws IOException {
    sessions.rescan();
    try {
      programs.run(List.of("udevadm", "settle", "--timeout", "30"));
    } catch (IOException busy) { // unrelated events must not keep a guest from starting
      LOG.warn(
          "udev did not settle, so new LUNs of iSCSI target '{}' may be missing: {}",
          target.name(),
          ErrorText.describe(busy));
    }
  }

  private SortedMap<Integer, Path> devices() throws IOException {
    SortedMap<Integer, Path> devices = new TreeMap<>();
    String mark = "-iscsi-" + target.name() + "-lun-";
    for (Path link : links("by-path")) {
      Matcher lun = LUN.matcher(String.valueOf(link.getFileName()));
      if (link.toString().contains(mark) && lun.matches()) {
        devices.put(Integer.parseInt(lun.group(1)), link.toRealPath());
      }
    }
    return devices;
  }

  private List<Path> links(String kind) throws IOException {
    try (DirectoryStream<Path> links = Files.newDirectoryStream(disks.resolve(kind))) {
      return StreamSupport.stream(links.spliterator(), false).sorted().toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  @Override
  public SortedMap<Integer, Lun> luns() throws IOException {
    login();
    SortedMap<Integer, Lun> luns = new TreeMap<>();
    for (var device : devices().entrySet()) {
      luns.put(device.getKey(), lunOf(device.getValue()));
    }
    return luns;
  }

  /** A multipath device keeps its size until it is resized explicitly, and guests see that size. */
  private Lun lunOf(Path device) throws IOException {
    String id = id(device);
    long bytes = size(device);
    Path named = disks.resolve("by-id").resolve(id);
    if (!id.isEmpty() && Files.exists(named) && size(named) < bytes) {
      String map = String.valueOf(named.toRealPath().getFileName());
      try {
        programs.run(List.of("multipathd", "resize", "map", map));
      } catch (IOException failed) {
        LOG.warn("cannot resize multipath device {}: {}", map, ErrorText.describe(failed));
      }
      bytes = size(named);
    }
    return new Lun(new DiskSize(bytes), id);
  }

  private long size(Path device) throws IOException {
    return Long.parseLong(
        programs.run(List.of("blockdev", "--getsize64", device.toString())).strip());
  }

  /**
   * With several paths, the link points to one of them or to the multipath device; udev knows all.
   */
  private String id(Path device) throws IOException {
    for (Path link : links("by-id")) {
      String name = String.valueOf(link.getFileName());
      if (name.startsWith(SAME_EVERYWHERE)
          && Files.exists(link)
          && link.toRealPath().equals(device)) {
        return name;
      }
    }
    return programs
        .run(List.of("udevadm", "info", "--query=property", "--name=" + device))
        .lines()
        .filter(line -> line.startsWith("ID_SERIAL="))
        .map(line -> "scsi-" + line.substring("ID_SERIAL=".length()))
        .filter(name -> name.startsWith(SAME_EVERYWHERE))
        .findFirst()
        .orElse("");
  }

  @Override
  public Optional<Lun> lun(int number) throws IOException {
    login();
    rescan();
    Path device = devices().get(number);
    return device == null ? Optional.empty() : Optional.of(lunOf(device));
  }

  /** With several paths, this names the multipath device. */
  @Override
  public String address(int number, String id) {
    String name =
        id.isEmpty()
            ? "by-path/ip-" + target.endpoint() + "-iscsi-" + target.name() + "-lun-" + number
            : "by-id/" + id;
    return disks.resolve(name).toString();
  }

  /** Opens no single path, since a multipath device works without it. */
  @Override
  public List<Path> hostDevices() throws IOException {
    login();
    List<Path> found = new ArrayList<>();
    for (var device : devices().entrySet()) {
      found.add(Path.of(address(device.getKey(), id(device.getValue()))));
    }
    if (found.isEmpty()) {
      throw new ExplainedIOException(
          Message.of(
              "storage.iscsi.no-lun", "iSCSI target '{target}' shows no LUN", target.name()));
    }
    return found;
  }
}
