package org.quorate.clusterfs.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.DatabaseSpace.Level;
import org.quorate.clusterfs.client.LogEntry;
import org.quorate.clusterfs.sqlite.PrivateDatabase;
import org.quorate.clusterfs.sqlite.SavedDatabase;
import org.quorate.testing.Suite;
import org.sqlite.SQLiteConfig.SynchronousMode;

/** A standalone node whose database is on a small file system that others fill. */
@Tag(Suite.CLUSTERFS)
class FullDiskTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  /** Appends until it is killed, and so takes every block that is freed. */
  private static final String GREEDY_WRITER =
      "exec 2>/dev/null >>\"$0\"; while :; do printf %4096s x || sleep 0.005; done";

  @TempDir Path dir;
  private final Random random = new Random(1);
  private Space space;
  private Path pve;
  private Path disk;
  private ClusterFsClient client;

  @BeforeEach
  void prepare() throws IOException {
    space = Space.ofMounts();
    disk = Files.createDirectories(dir.resolve("disk"));
    pve = inside(Files.createDirectories(dir.resolve("pve")));
    client = new ClusterFsClient(dir.resolve("s"), Duration.ofSeconds(20));
  }

  @AfterEach
  void end() {
    space.close();
  }

  private Path inside(Path path) {
    return Path.of(space.root() + "/" + path);
  }

  private void run(String... argv) throws Exception {
    assertThat(space.run(argv)).startsWith("0");
  }

  private void mount(String type, String size) throws Exception {
    if (type.equals("tmpfs")) {
      run("mount", "-t", "tmpfs", "-o", "size=" + size, "none", disk.toString());
    } else {
      String image = dir.resolve("image").toString();
      run("truncate", "-s", size, image);
      run("mkfs." + type, "-q", image);
      run("mount", "-o", "loop", image, disk.toString());
    }
  }

  private Process start() throws IOException {
    List<String> command =
        new ArrayList<>(
            Daemons.command(
                List.of(
                    "mount=" + dir.resolve("pve"),
                    "database=" + disk.resolve("config.db"),
                    "corosync-conf=" + disk.resolve("corosync.conf.local"),
                    "ipc=off",
                    "socket=" + dir.resolve("s"))));
    command.add(1, "-Dorg.sqlite.tmpdir=" + dir); // an installed daemon unpacks no library
    Process daemon = space.start(dir.resolve("log"), command);
    await()
        .atMost(LIMIT)
        .ignoreExceptions()
        .until(() -> !daemon.isAlive() || client.durability().writable());
    assertThat(daemon.isAlive()).as(Files.readString(dir.resolve("log"))).isTrue();
    return daemon;
  }

  private void fillUpTo(long freeBytes) throws Exception {
    long bytes = inside(disk).toFile().getUsableSpace() - freeBytes;
    run("fallocate", "-l", Long.toString(bytes), disk.resolve("backup.tar").toString());
  }

  private void fill() throws Exception {
    assertThat(
            space.run(
                "dd",
                "if=/dev/zero",
                "of=" + disk.resolve("filler"),
                "bs=1k",
                "oflag=append",
                "conv=notrunc"))
        .contains("No space");
  }

  private byte[] write(String name, int bytes) throws IOException {
    byte[] content = new byte[bytes];
    random.nextBytes(content);
    Files.write(pve.resolve(name), content);
    return content;
  }

  /** More than the log of a small file system holds at once. */
  private byte[] rewriteOften(String name) throws IOException {
    for (int i = 0; i < 60; i++) {
      write(name, 40_000);
    }
    return write(name, 40_000);
  }

  private void awaitLevel(Level level) {
    await().atMost(LIMIT).until(() -> client.space().orElseThrow().level() == level);
  }

  private List<String> warnings() throws IOException {
    return client.logGet(100).reversed().stream()
        .map(LogEntry::message)
        .filter(message -> message.startsWith("the file system of"))
        .toList();
  }

  @ParameterizedTest
  @CsvSource({"tmpfs, 16m", "ext4, 16m", "xfs, 300m"})
  void changesAreStoredAndTheDaemonRestartsWhileAWriterTakesEveryFreeBlock(String type, String size)
      throws Exception {
    mount(type, size);
    Process daemon = start();
    write("early", 10);
    await().until(() -> !client.history("early", 1).isEmpty());
    fillUpTo(2 << 20);
    fill();
    Process writer =
        space.start(
            dir.resolve("log"),
            List.of("bash", "-c", GREEDY_WRITER, disk.resolve("filler").toString()));

    byte[] first = rewriteOften("first");
    daemon.destroy();
    daemon.waitFor();
    fill();
    assertThat(inside(disk.resolve("config.db-wal"))).as("a stop leaves no log").doesNotExist();
    daemon = start();
    assertThat(pve.resolve("first")).hasBinaryContent(first);

    byte[] second = rewriteOften("second");
    daemon.destroyForcibly().waitFor();
    daemon = start();
    assertThat(pve.resolve("second")).hasBinaryContent(second);
    byte[] third = rewriteOften("third");
    awaitLevel(Level.RESERVE);

    writer.destroyForcibly().waitFor();
    run("rm", disk.resolve("filler").toString(), disk.resolve("backup.tar").toString());
    awaitLevel(Level.OK);
    assertThat(inside(disk.resolve("config.db-shm"))).as("no longer exclusive").exists();
    await().atMost(LIMIT).ignoreExceptions().until(() -> !client.history("early", 1).isEmpty());
    assertThat(inside(disk.resolve("history.db.damaged"))).doesNotExist();
    byte[] fourth = write("fourth", 1000);
    daemon.destroyForcibly().waitFor();
    start();
    assertThat(pve.resolve("third")).hasBinaryContent(third);
    assertThat(pve.resolve("fourth")).hasBinaryContent(fourth);
    assertThat(dir.resolve("log")).content().doesNotContain("read-only on this node until");
  }

  @Test
  void eachLevelIsLoggedOnceAndPublishedAndTheReserveIsRefilled() throws Exception {
    mount("tmpfs", "16m");
    start();
    DatabaseSpace initial = client.space().orElseThrow();
    assertThat(initial.level()).isEqualTo(Level.OK);
    assertThat(initial.reserveBytes()).isBetween(3_900_000L, 4L << 20);

    fillUpTo(2 << 20);
    awaitLevel(Level.LOW);
    fill();
    awaitLevel(Level.RESERVE);
    for (int i = 0; i < 11; i++) {
      write("file" + i, 100_000);
    }
    awaitLevel(Level.CRITICAL);
    await().until(() -> publishedLevel() == Level.CRITICAL);

    run("rm", disk.resolve("filler").toString(), disk.resolve("backup.tar").toString());
    await().atMost(LIMIT).until(() -> warnings().size() >= 4 && publishedLevel() == Level.OK);
    assertThat(warnings())
        .satisfiesExactly(
            low -> assertThat(low).contains(disk + " is low on space"),
            full -> assertThat(full).contains("is using its reserve"),
            critical -> assertThat(critical).contains("little or no reserve left"),
            over -> assertThat(over).contains("enough free space again"));
    await().until(() -> client.space().orElseThrow().reserveBytes() > 3_900_000);
  }

  private Level publishedLevel() throws IOException {
    return client
        .statusGet(client.info().node(), DatabaseSpace.STATUS_KEY)
        .flatMap(DatabaseSpace::parse)
        .orElseThrow()
        .level();
  }

  @Test
  void aNodeThatStartedOnAFullDiskRecoversAfterItsReserveWasUsedUp() throws Exception {
    mount("tmpfs", "16m");
    Process daemon = start();
    byte[] kept = write("kept", 1000);
    daemon.destroy();
    daemon.waitFor();
    fill();
    start();

    for (int i = 0; i < 8; i++) {
      space.run(
          "dd", "if=/dev/zero", "of=" + dir.resolve("pve/large" + i), "bs=1000000", "count=1");
    }
    await().until(() -> !client.durability().writable());

    run("rm", disk.resolve("filler").toString());
    await().atMost(LIMIT).ignoreExceptions().until(() -> client.durability().writable());
    assertThat(pve.resolve("kept")).hasBinaryContent(kept);
    write("after", 1000);
  }

  @Test
  void aCopyOnWriteFileSystemIsReportedToHaveNoReserve() throws Exception {
    mount("btrfs", "128m");
    start();
    DatabaseSpace reported = client.space().orElseThrow();
    assertThat(reported.reserveBytes()).isZero();
    assertThat(reported.noReserve()).contains("btrfs is copy-on-write");
  }

  @Test
  void anIndexThatFitsOnlyWithHolesIsNotCreated() throws Exception {
    String image = dir.resolve("image").toString();
    run("mkfs.ext4", "-q", "-b", "1024", "-m0", image, "16M");
    run("mount", "-o", "loop", image, disk.toString());
    String database = disk.resolve("config.db").toString();
    assertThat(open("write", database)).startsWith("0");
    fillUpTo(10 << 10);
    assertThat(open("write", database)).contains("no space for the index");
    assertThat(open("save", database)).contains("no space for the index");
  }

  private String open(String purpose, String database) throws Exception {
    return space.run(
        ProcessHandle.current().info().command().orElseThrow(),
        "-XX:ErrorFile=" + dir.resolve("crash"),
        "-Dorg.sqlite.tmpdir=" + dir,
        "-cp",
        System.getProperty("java.class.path"),
        Opener.class.getName(),
        purpose,
        database,
        dir.resolve("copy").toString());
  }

  /** Runs in a process of its own, which SIGBUS would end. */
  static final class Opener {
    private Opener() {}

    public static void main(String[] args) throws Exception {
      if (args[0].equals("save")) {
        SavedDatabase.save(Path.of(args[1]), Path.of(args[2]));
      } else {
        PrivateDatabase.open(Path.of(args[1]), SynchronousMode.FULL, 0).close();
      }
    }
  }
}
