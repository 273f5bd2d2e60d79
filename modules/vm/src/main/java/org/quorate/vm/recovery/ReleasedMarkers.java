package org.quorate.vm.recovery;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.moving.records.MigrationDiskRecords.Disk;
import org.quorate.guest.moving.records.MigrationDiskRecords.Move;
import org.quorate.guest.moving.records.MigrationDiskRecords.Side;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.Allocation;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.VolumeId;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.MigrationRecords.Entry;
import org.quorate.vm.runtime.MigrationRecords.Phase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Converts the marker files of 0.1.0 and 0.2.0, which have no journal, into records. An invalid
 * file is logged and kept.
 *
 * <pre>
 * /var/lib/quorate/moves/
 *   NAME.making              guest|disks VMID TASK-VMID, then one volume a line
 *   VMID.OPTION.reassigning  VMID OPTION TARGET-VMID TARGET-OPTION, the option's value, then one
 *                            volume of the target a line
 *   VMID.arriving, .leaving  NODE MIGRATION-ID, then OPTION VOLUME FINAL-VOLUME a line
 * /run/qemu-server/
 *   VMID.incoming, .outgoing NODE MIGRATION-ID WAITING|TRIED|RETURNED
 *   VMID.frozen              empty
 * </pre>
 */
public final class ReleasedMarkers {
  private static final Logger log = LoggerFactory.getLogger(ReleasedMarkers.class);

  private interface Parser {
    /**
     * @param name of the file, without its suffix
     */
    Operation parse(String name, List<String> lines);
  }

  private ReleasedMarkers() {}

  /** Call before anything reads or writes the records of guests. */
  public static void importInto(Journal journal, GuestSettings settings) {
    Path moves = settings.state().resolve("moves");
    Map<Path, Operation> markers = new TreeMap<>();
    markers.putAll(read(moves, ".making", ReleasedMarkers::allocation));
    markers.putAll(read(moves, ".reassigning", (name, lines) -> reassignment(lines)));
    markers.putAll(read(moves, ".arriving", (name, lines) -> disks(Side.ARRIVING, name, lines)));
    markers.putAll(read(moves, ".leaving", (name, lines) -> disks(Side.LEAVING, name, lines)));
    markers.putAll(
        read(
            settings.run(),
            ".frozen",
            (name, lines) -> GuestFreeze.KIND.of(VmId.parse(name).toString())));
    markers.putAll(
        read(
            settings.run(),
            ".outgoing",
            (name, lines) -> migration(MigrationRecords.OUTGOING, name, lines)));
    markers.forEach(journal::importMarker);
    // quorate-ha reads these files, so they stay. The next write of the record empties its file.
    read(
            settings.run(),
            ".incoming",
            (name, lines) -> migration(MigrationRecords.INCOMING, name, lines))
        .values()
        .forEach(journal::detected);
  }

  private static Map<Path, Operation> read(Path directory, String suffix, Parser parser) {
    Map<Path, Operation> found = new TreeMap<>();
    if (!Files.isDirectory(directory)) {
      return found;
    }
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + suffix)) {
      for (Path file : files) {
        parse(file, suffix, parser).ifPresent(operation -> found.put(file, operation));
      }
    } catch (IOException unreadable) {
      log.warn("cannot search {} for marker files: {}", directory, ErrorText.describe(unreadable));
    }
    return found;
  }

  private static Optional<Operation> parse(Path file, String suffix, Parser parser) {
    String name = String.valueOf(file.getFileName());
    try {
      List<String> lines = ReadLimit.DEFAULT.readLines(file);
      if (lines.isEmpty() && suffix.equals(".incoming")) {
        return Optional.empty(); // written since 0.3.0, along with a record
      }
      return Optional.of(parser.parse(name.substring(0, name.length() - suffix.length()), lines));
    } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException invalid) {
      log.warn("ignoring the invalid marker file {}: {}", file, ErrorText.describe(invalid));
      return Optional.empty();
    }
  }

  private static Operation allocation(String name, List<String> lines) {
    String[] words = lines.get(0).split(" ", -1);
    return new Allocation(
            words[0].equals("guest"),
            VmId.parse(words[1]),
            VmId.parse(words[2]),
            lines.stream().skip(1).map(VolumeId::parse).toList())
        .toOperation(name);
  }

  private static Operation reassignment(List<String> lines) {
    String[] words = lines.get(0).split(" ", -1);
    return new ReassignmentRecord(
            VmId.parse(words[0]),
            words[1],
            VmId.parse(words[2]),
            words[3],
            lines.get(1),
            lines.stream().skip(2).map(VolumeId::parse).toList())
        .toOperation();
  }

  private static Operation disks(Side side, String name, List<String> lines) {
    String[] words = lines.get(0).split(" ", -1);
    List<Disk> disks = lines.stream().skip(1).map(Disk::parse).toList();
    return new Move(new NodeName(words[0]), new MigrationId(words[1]), disks)
        .toOperation(side, VmId.parse(name));
  }

  private static Operation migration(OperationKind kind, String name, List<String> lines) {
    return parseMigration(String.join("\n", lines))
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "guest.migration-marker", "expected a node, a migration ID and a phase")))
        .toOperation(kind, VmId.parse(name));
  }

  /** Empty if the text is not that of a migration's marker file. */
  static Optional<Entry> parseMigration(String text) {
    String[] words = text.strip().split(" ", -1);
    try {
      return words.length == 3
          ? Optional.of(
              new Entry(new NodeName(words[0]), new MigrationId(words[1]), Phase.valueOf(words[2])))
          : Optional.empty();
    } catch (IllegalArgumentException invalid) {
      return Optional.empty();
    }
  }
}
