package org.quorate.containment.writes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.containment.container.BlockDevice;
import org.quorate.linux.kernel.OpenFile;
import org.quorate.linux.kernel.PathHandle;
import org.quorate.linux.kernel.SymbolicLinks;
import org.quorate.linux.process.MountEntry;
import org.quorate.model.io.ReadLimit;

/**
 * Lists the targets of one process. It reads only /proc, sysfs and cached attributes, so a storage
 * that hangs does not block it. Source: proc_pid_fdinfo(5).
 */
final class Descriptors {
  /** Far beyond any image, and beyond the bytes that QEMU locks. */
  private static final long MARKERS = 1L << 62;

  private static final int ACCESS_MODE = 3;
  private static final String DELETED = " (deleted)";
  private static final Pattern INFO = Pattern.compile("flags:\\s+([0-7]+)\\s+mnt_id:\\s+([0-9]+)");
  private static final String SOCKET = "socket:[";

  /** Kernel objects whose links look like paths. */
  private static final Pattern NO_FILE = Pattern.compile("/(memfd:|dmabuf:|SYSV|anon_hugepage).*");

  /** Character devices that most QEMUs have open. */
  private static final Set<String> NO_DISK =
      Set.of("/dev/null", "/dev/kvm", "/dev/net/tun", "/dev/vhost-net");

  /** A target, and the descriptor through which it is open. */
  record Open(int descriptor, Target target) {}

  private final Writer writer;
  private final Set<Target> earlier;
  private final Lookups lookups;
  private final Map<Integer, MountEntry> mounts = new HashMap<>();
  private final List<Open> found = new ArrayList<>();

  /** The text of each descriptor's link. */
  private final SequencedMap<String, String> names = new LinkedHashMap<>();

  /** The descriptors of the TCP sockets, by inode. */
  private final Map<Long, Integer> connections = new HashMap<>();

  private Descriptors(Writer writer, Set<Target> earlier, Lookups lookups) {
    this.lookups = lookups;
    this.writer = writer;
    this.earlier = earlier;
  }

  /**
   * What the process has open for reading and writing; incomplete if it exits meanwhile.
   *
   * @param earlier its recorded targets, which know where a detached file system was mounted
   */
  static List<Open> of(Writer writer, Set<Target> earlier) throws IOException {
    return of(writer, earlier, new Lookups());
  }

  static List<Open> of(Writer writer, Set<Target> earlier, Lookups lookups) throws IOException {
    Descriptors descriptors = new Descriptors(writer, earlier, lookups);
    try {
      descriptors.read();
    } catch (IOException failed) {
      lookups.observed.markInconclusive();
      if (writer.isIntact()) {
        throw failed;
      }
    }
    return descriptors.found;
  }

  /** The offset of the marker lock for a descriptor; even, since adjacent locks would merge. */
  static long marker(Writer writer, int descriptor) {
    return MARKERS
        | ((writer.startTicks() & 0xffff) << 44)
        | (writer.pid() << 22)
        | (2L * descriptor);
  }

  private void read() throws IOException {
    List<Path> links = writer.list("fd");
    lookups.observed.expect(writer::descriptorCount, links.size());
    for (Path link : links) {
      try {
        read(link, Integer.parseInt(String.valueOf(link.getFileName())));
      } catch (IOException failed) {
        lookups.observed.markInconclusive();
        if (Files.isSymbolicLink(link) && !(failed instanceof NoSuchFileException)) {
          throw failed; // else the descriptor was closed, or its device removed
        }
      }
    }
    lookups.observed.expect(
        new SymbolicLinks(writer.directory().resolve("fd"), names)::areUnchanged, true);
    if (!connections.isEmpty()) {
      readConnections();
    }
  }

  /** An accepted connection leads to a client, such as a console, and to no storage. */
  private void readConnections() throws IOException {
    List<TcpTarget.Socket> own =
        lookups.sockets.get(
            Set.copyOf(connections.keySet()),
            known -> known.size() == connections.size(), // else one may have connected since
            () ->
                TcpTarget.sockets().stream()
                    .filter(one -> connections.containsKey(one.inode()))
                    .toList());
    if (own.size() != connections.size()) {
      lookups.observed.markInconclusive();
    }
    List<String> served =
        own.stream().filter(TcpTarget.Socket::listens).map(TcpTarget.Socket::port).toList();
    for (TcpTarget.Socket socket : own) {
      Integer descriptor = connections.get(socket.inode());
      if (descriptor != null && !served.contains(socket.port())) {
        Target target = new TcpTarget(socket.local(), socket.peer(), socket.inode());
        found.add(new Open(descriptor, target));
      }
    }
  }

  private void read(Path link, int descriptor) throws IOException {
    String name = Files.readSymbolicLink(link).toString();
    names.put(Integer.toString(descriptor), name);
    if (name.startsWith("/") && !NO_FILE.matcher(name).matches()) {
      file(link, descriptor, name).ifPresent(target -> found.add(new Open(descriptor, target)));
      return;
    }
    if (name.startsWith(SOCKET)) {
      long inode = Long.parseLong(name, SOCKET.length(), name.length() - 1, 10);
      String protocol =
          lookups.protocols.get(
              name,
              known -> isTcp(known) || (!known.isEmpty() && !isRecorded(inode)),
              () -> OpenFile.protocol(link));
      if (isTcp(protocol)) {
        connections.put(inode, descriptor);
      } else if (protocol.isEmpty() || isRecorded(inode)) {
        lookups.observed.markInconclusive();
      }
    }
  }

  private static boolean isTcp(String protocol) {
    return protocol.startsWith("TCP");
  }

  private boolean isRecorded(long socket) {
    for (Target target : earlier) {
      if (target instanceof TcpTarget tcp && tcp.inode() == socket) {
        return true;
      }
    }
    return false;
  }

  private Optional<Target> file(Path link, int descriptor, String name) throws IOException {
    // The link's own permissions show the access mode, in one system call.
    if (NO_DISK.contains(name)
        || !Files.getPosixFilePermissions(link, LinkOption.NOFOLLOW_LINKS)
            .contains(PosixFilePermission.OWNER_READ)) {
      return Optional.empty();
    }
    Path details = writer.directory().resolve("fdinfo/" + descriptor);
    String info = lookups.observed.read(() -> ReadLimit.DEFAULT.readString(details));
    Matcher fields = INFO.matcher(info);
    if (!fields.find()) {
      throw new IOException("unexpected format of the fdinfo of '" + link + "'");
    }
    long flags = Long.parseLong(fields.group(1), 8);
    if ((flags & ACCESS_MODE) != PathHandle.READ_WRITE) {
      return Optional.empty(); // QEMU opens only logs and its pid file write-only
    }
    boolean cached = (flags & PathHandle.DIRECT) == 0;
    long offset = marker(writer, descriptor);
    long marker = info.contains(" " + offset + " ") ? offset : Target.UNMARKED;
    // A network file system also shows this for a file that it has failed to revalidate.
    boolean deleted = name.endsWith(DELETED);
    String path = deleted ? name.substring(0, name.length() - DELETED.length()) : name;
    int mountId = Integer.parseInt(fields.group(2));
    MountEntry mount =
        lookups
            .mounts
            .get(
                mountId + name,
                known -> known.filter(one -> holds(one, link)).isPresent(),
                () -> mount(mountId))
            .orElse(null);
    if (mount == null || FileSystemKind.of(mount.type()) == FileSystemKind.LOCAL) {
      PathHandle.Status status = PathHandle.status(link);
      if (status.isBlockDevice()) {
        BlockDevice device =
            lookups.observed.read(() -> BlockDevice.numbered(Path.of(path), status.device()));
        return Optional.of(new DeviceTarget(device, marker, cached));
      }
      if (!status.isRegularFile() || (deleted && mount != null)) {
        return Optional.empty();
      }
      if (mount == null) {
        return Optional.of(detached(path, status.fileSystem(), marker, cached));
      }
    }
    return Optional.of(
        new FileTarget(path, mount.inside(path), mount.type(), mount.number(), marker, cached));
  }

  /** The ID of a mount is reused after its end. A network file system is not accessed. */
  private boolean holds(MountEntry mount, Path link) {
    if (FileSystemKind.of(mount.type()) != FileSystemKind.LOCAL) {
      return earlier.stream()
          .anyMatch(one ->
              one instanceof FileTarget file
                  && file.number().equals(mount.number())
                  && file.type().equals(mount.type()));
    }
    try {
      return PathHandle.status(link).fileSystem().equals(mount.number());
    } catch (IOException closed) {
      return false;
    }
  }

  private Optional<MountEntry> mount(int id) throws IOException {
    if (!mounts.containsKey(id)) {
      MountEntry.of(writer.directory()).forEach(mount -> mounts.put(mount.id(), mount));
    }
    return Optional.ofNullable(mounts.get(id));
  }

  /** After a lazy unmount, the link shows the path below the former mount point. */
  private Target detached(String rest, String number, long marker, boolean cached) {
    for (Target target : earlier) {
      if (target instanceof FileTarget file
          && (file.number().equals(number) || !file.isShared())
          && (file.path().endsWith(rest) || rest.equals("/"))) {
        return new FileTarget(
            file.path(), file.inside(), file.type(), file.number(), marker, cached);
      }
    }
    return new FileTarget(rest, rest, "", number, marker, cached);
  }
}
