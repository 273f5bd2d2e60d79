package org.quorate.storage.block;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * Sends and receives the snapshots of a container's dataset (zfs-send(8), zfs-receive(8)). Streams
 * carry no properties, so they also work for clones and between encrypted pools.
 *
 * @param dataset its full name
 */
public record ZfsStreams(ProgramRunner programs, String dataset) {
  private static final String OWN = "__quorate_";

  /** Names the snapshot to which the dataset returns if an update is abandoned. */
  private static final String COMPLETE = "quorate:complete";

  private static final String UNSET = "-";
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_.: -]{1,255}");

  /**
   * One snapshot.
   *
   * @param guid the same in every pool that has received it
   */
  public record Snapshot(String name, String guid) {}

  /** The name of a snapshot that serves a transfer; no configuration can name it. */
  public static String ownName(String purpose) {
    return OWN + purpose;
  }

  /** Whether {@link #ownName} made it. */
  public static boolean isOwn(String snapshot) {
    return snapshot.startsWith(OWN);
  }

  /** The oldest first. */
  public List<Snapshot> snapshots() throws IOException {
    return zfs(
            "list",
            "-H",
            "-p",
            "-d",
            "1",
            "-t",
            "snapshot",
            "-s",
            "createtxg",
            "-o",
            "name,guid",
            dataset)
        .lines()
        .filter(line -> line.startsWith(dataset + "@") && line.contains("\t"))
        .map(line -> line.substring(dataset.length() + 1).split("\t", 2))
        .map(row -> new Snapshot(row[0], row[1]))
        .toList();
  }

  public void take(String snapshot) throws IOException {
    zfs("snapshot", at(snapshot));
  }

  /** Destroys those of the snapshots with an {@link #ownName} that match. */
  public void destroyOwn(Predicate<String> which) throws IOException {
    for (Snapshot snapshot : snapshots()) {
      if (isOwn(snapshot.name()) && which.test(snapshot.name())) {
        new Zvols(programs).change("destroy", at(snapshot.name()));
      }
    }
  }

  /** The command that writes a stream; with a base, only of the changes since that snapshot. */
  public List<String> sendCommand(Optional<String> base, String snapshot) {
    return base.map(from -> List.of("zfs", "send", "-i", at(from), at(snapshot)))
        .orElseGet(() -> List.of("zfs", "send", at(snapshot)));
  }

  /** The command that reads a stream. Unless that is incremental, it creates the dataset. */
  public List<String> receiveCommand(String snapshot, boolean incremental) {
    List<String> argv = new ArrayList<>(List.of("zfs", "receive", "-u"));
    if (incremental) {
      argv.add("-F");
    } else {
      ZfsDatasets.PROPERTIES.forEach(property -> argv.addAll(List.of("-o", property)));
    }
    argv.add(at(snapshot));
    return argv;
  }

  /**
   * @param bytes 0 for no limit
   */
  public void setSize(long bytes) throws IOException {
    zfs("set", ZfsDatasets.quota(bytes), dataset);
  }

  /** Records the newest snapshot as the state to which {@link #abandonUpdate} returns. */
  public void beginUpdate() throws IOException {
    List<Snapshot> all = snapshots();
    if (!all.isEmpty()) {
      zfs("set", COMPLETE + "=" + all.getLast().name(), dataset);
    }
  }

  /** Discards what was received since {@link #beginUpdate}. It can be repeated. */
  public void abandonUpdate() throws IOException {
    String complete = zfs("get", "-H", "-o", "value", COMPLETE, dataset).strip();
    if (!complete.equals(UNSET)) {
      if (snapshots().stream().anyMatch(one -> one.name().equals(complete))) {
        new Zvols(programs).change("rollback", "-r", at(complete));
      }
      zfs("inherit", COMPLETE, dataset);
    }
  }

  /** Keeps what was received, and of the own snapshots only the newest. It can be repeated. */
  public void finishUpdate() throws IOException {
    zfs("inherit", COMPLETE, dataset);
    List<Snapshot> all = snapshots();
    destroyOwn(name -> !name.equals(all.getLast().name()));
  }

  private String at(String snapshot) {
    if (!NAME.matcher(snapshot).matches()) {
      throw new InvalidInput(
          Message.of(
              "storage.zfs.invalid-snapshot",
              "'{snapshot}' is not the name of a ZFS snapshot",
              Quoted.of(snapshot)));
    }
    return dataset + "@" + snapshot;
  }

  private String zfs(String... arguments) throws IOException {
    return programs.run(Stream.concat(Stream.of("zfs"), Stream.of(arguments)).toList());
  }
}
