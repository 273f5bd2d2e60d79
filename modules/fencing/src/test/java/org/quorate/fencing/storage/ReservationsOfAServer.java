package org.quorate.fencing.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Two nodes on a real iSCSI server's disk, each with an initiator of its own; bin/test-reservations
 * runs it.
 */
@SuppressWarnings("SystemOut") // a standalone program
final class ReservationsOfAServer {
  private static final Map<String, Integer> NODES = Map.of("node1", 1, "node2", 2);

  private final Path paths;
  private final Set<String> storages;

  private ReservationsOfAServer(Path paths, String target) {
    this.paths = paths;
    this.storages = Set.of(ScsiDisks.target(target));
  }

  /**
   * @param arguments where the nodes' views of the disks are, and the target's name
   */
  public static void main(String[] arguments) throws IOException {
    new ReservationsOfAServer(Path.of(arguments[0]), arguments[1]).run();
  }

  private void run() throws IOException {
    ScsiReservations first = on("node1");
    ScsiReservations second = on("node2");
    is(true, disks("node1").of(storages).size() == 2, "node1's disk has two paths");
    for (int round = 1; round <= 2; round++) {
      is(true, first.prepare(), "node1 may write in round " + round);
      is(true, second.prepare(), "node2 may write in round " + round);
    }
    is(true, writes("node1") && writes("node2"), "both write to the reserved disk");
    first.refuse("node2", storages);
    is(true, first.refuses("node2"), "the server says that it refuses node2");
    is(false, writes("node2"), "node2 writes");
    is(true, writes("node1"), "node1 writes");
    is(false, second.prepare(), "node2 registers by itself");
    is(true, second.refusesThisHost(), "node2 knows that it is refused");
    second.readmitThisHost();
    is(true, writes("node2"), "node2 writes again");
    Path lost = Path.of(disks("node1").of(storages).getFirst());
    Files.writeString(
        Path.of("/sys/class/block").resolve(lost.getFileName()).resolve("device/state"),
        "offline\n");
    is(true, first.prepare() && writes("node1"), "node1 writes with one path left");
    second.refuse("node1", storages);
    is(true, second.refuses("node1") && !writes("node1"), "node2 refuses node1, who had reserved");
  }

  private static void is(boolean expected, boolean seen, String what) {
    System.out.println(what + ": " + seen);
    if (seen != expected) {
      throw new IllegalStateException("not as it has to be");
    }
  }

  private ScsiReservations on(String node) {
    ScsiReservations.Setup setup =
        new ScsiReservations.Setup() {
          @Override
          public Set<String> storages() {
            return storages;
          }

          @Override
          public Map<String, Integer> nodes() {
            return NODES;
          }

          @Override
          public String self() {
            return node;
          }
        };
    return new ScsiReservations(setup, disks(node), ReservationsOfAServer::program);
  }

  private ScsiDisks disks(String node) {
    return new ScsiDisks(
        paths.resolve(node), Path.of("/sys/class/block"), ReservationsOfAServer::program);
  }

  /** What the node's guests would write to, however many paths it has. */
  private Path device(String node) throws IOException {
    try (Stream<Path> links = Files.list(paths.resolve(node))) {
      return links.findFirst().orElseThrow().toRealPath();
    }
  }

  private boolean writes(String node) throws IOException {
    List<String> argv = new ArrayList<>(List.of("dd", "if=/dev/zero", "bs=4096", "count=1"));
    argv.addAll(List.of("oflag=direct", "of=" + device(node)));
    try {
      var unused = program(argv);
      return true;
    } catch (StoragePrograms.Failed refused) {
      return false;
    }
  }

  private static String program(List<String> argv) throws IOException {
    Process process =
        new ProcessBuilder(argv).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    String output = new String(process.getInputStream().readAllBytes());
    try {
      int exitCode = process.waitFor();
      if (exitCode != 0) {
        throw new StoragePrograms.Failed(argv.getFirst(), exitCode);
      }
      return output;
    } catch (InterruptedException stop) {
      throw new IOException(stop);
    }
  }
}
