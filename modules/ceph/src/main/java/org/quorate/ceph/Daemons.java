package org.quorate.ceph;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.FileTree;
import org.quorate.model.io.ReadLimit;

/** The daemons of this node: their directories, keys and units. */
public final class Daemons {
  /** The user that Ceph's daemons run as. */
  private static final String USER = "ceph";

  private static final Pattern ID = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]{0,62}");

  static final Set<PosixFilePermission> KEY_MODE =
      Set.copyOf(PosixFilePermissions.fromString("rw-------"));

  /** OSDs that are created in parallel write the same bootstrap key. */
  private static final Object KEY_WRITES = new Object();

  private final CephNode place;

  public Daemons(CephNode place) {
    this.place = place;
  }

  /** A daemon's data directory. */
  Path data(DaemonType kind, String id) {
    if (!ID.matcher(id).matches()) {
      throw new InvalidInput(
          Message.of(
              "ceph.daemon.invalid-name",
              "'{id}' is not a valid daemon name: use letters and digits",
              Quoted.of(id)));
    }
    return directory(kind).resolve("ceph-" + id);
  }

  Path directory(DaemonType kind) {
    return place.root().resolve("var/lib/ceph").resolve(kind.word());
  }

  /** The ids of this node's daemons of one type. */
  public List<String> ids(DaemonType kind) throws IOException {
    List<String> ids = new ArrayList<>();
    try (DirectoryStream<Path> all = Files.newDirectoryStream(directory(kind), "ceph-*")) {
      all.forEach(path -> ids.add(String.valueOf(path.getFileName()).substring("ceph-".length())));
    } catch (NoSuchFileException none) {
      return List.of();
    }
    ids.sort(null);
    return ids;
  }

  /** Creates an empty data directory for a new daemon. */
  Path make(DaemonType kind, String id) throws IOException {
    Path data = data(kind, id);
    if (Files.exists(data)) {
      throw new InvalidInput(
          Message.of(
              "ceph.daemon.exists",
              "{type} '{id}' already exists on node '{node}'",
              kind.title(),
              id,
              place.node()));
    }
    Files.createDirectories(directory(kind));
    own(directory(kind));
    Files.createDirectory(
        data, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---")));
    own(data);
    return data;
  }

  /** Writes a key that only the daemon reads. */
  void secret(Path file, String text) throws IOException {
    synchronized (KEY_WRITES) {
      DurableFile.write(file, text.getBytes(StandardCharsets.UTF_8), KEY_MODE);
      own(file);
      DurableFile.sync(file); // the new owner must survive a power failure too
    }
  }

  /** Changes a file's owner to the Ceph user; without that user, the daemons run as root. */
  void own(Path file) throws IOException {
    if (runsAs().isEmpty()) {
      return;
    }
    UserPrincipalLookupService users = file.getFileSystem().getUserPrincipalLookupService();
    PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
    view.setOwner(users.lookupPrincipalByName(USER));
    view.setGroup(users.lookupPrincipalByGroupName(USER));
  }

  /** The options that make a Ceph program run as the daemons' user. */
  List<String> runsAs() throws IOException {
    if (!System.getProperty("user.name", "").equals("root")) {
      return List.of();
    }
    try {
      var user = place.root().getFileSystem().getUserPrincipalLookupService();
      user.lookupPrincipalByName(USER);
      return List.of("--setuser", USER, "--setgroup", USER);
    } catch (UserPrincipalNotFoundException none) {
      return List.of();
    }
  }

  static String unit(DaemonType kind, String id) {
    return "ceph-" + kind.word() + "@" + id;
  }

  /** Starts a daemon and enables it at boot. */
  void start(DaemonType kind, String id) throws IOException {
    systemctl("enable", unit(kind, id));
    systemctl("start", unit(kind, id));
  }

  /** Stops a daemon and disables it. */
  void stop(DaemonType kind, String id) throws IOException {
    systemctl("disable", unit(kind, id));
    systemctl("stop", unit(kind, id));
  }

  /** Starts, stops or restarts units. */
  void systemctl(String verb, String unit) throws IOException {
    place.programs().run(List.of("systemctl", verb, unit));
  }

  /** Cleans up after a daemon whose creation failed. */
  void abandon(DaemonType kind, String id) throws IOException {
    try {
      stop(kind, id);
    } catch (IOException neverStarted) {
      // The first failure is the one reported.
    }
    remove(kind, id);
  }

  /** Removes a daemon's data. */
  void remove(DaemonType kind, String id) throws IOException {
    Path data = data(kind, id);
    if (mounted(data)) {
      place.programs().run(List.of("umount", data.toString()));
    }
    if (kind == DaemonType.OSD) {
      forgetDisk(id);
    }
    FileTree.remove(data);
  }

  /** ceph-volume(8) mounts a tmpfs on the data directory of a disk-based OSD. */
  private boolean mounted(Path directory) throws IOException {
    Path mounts = place.root().resolve("proc/self/mounts");
    return Files.exists(mounts)
        && ReadLimit.DEFAULT.readLines(mounts).stream()
            .anyMatch(line -> line.contains(" " + directory + " "));
  }

  /** Its unit would start the OSD from its disk at the next boot: ceph-volume(8), "systemd". */
  private void forgetDisk(String id) throws IOException {
    Path wanted = place.root().resolve("etc/systemd/system/multi-user.target.wants");
    if (!Files.isDirectory(wanted)) {
      return;
    }
    List<String> units = new ArrayList<>();
    try (DirectoryStream<Path> all =
        Files.newDirectoryStream(wanted, "ceph-volume@lvm-" + id + "-*.service")) {
      all.forEach(unit -> units.add(String.valueOf(unit.getFileName())));
    }
    for (String unit : units) {
      systemctl("disable", unit);
    }
  }

  /** Creates a manager or metadata server with its own key. */
  public void create(DaemonType kind, String id, Progress progress) throws IOException {
    place.requireInstalled();
    Path data = make(kind, id);
    boolean started = false;
    try {
      List<String> command = new ArrayList<>(List.of("auth", "get-or-create"));
      command.add(kind.word() + "." + id);
      command.addAll(kind.capabilities());
      secret(data.resolve("keyring"), place.ceph(command.toArray(String[]::new)));
      start(kind, id);
      started = true;
    } finally {
      if (!started) {
        abandon(kind, id);
      }
    }
    progress.line(kind.title() + " '" + id + "' started");
  }

  /** Removes a manager or metadata server of this node. */
  public void destroy(DaemonType kind, String id, Progress progress) throws IOException {
    if (!Files.exists(data(kind, id))) {
      throw new InvalidInput(
          Message.of(
              "ceph.daemon.missing",
              "{type} '{id}' does not exist on node '{node}'",
              kind.title(),
              Quoted.of(id),
              place.node()));
    }
    stop(kind, id);
    place.ceph("auth", "del", kind.word() + "." + id);
    remove(kind, id);
    progress.line(kind.title() + " '" + id + "' removed");
  }
}
