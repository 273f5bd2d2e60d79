package org.quorate.tree.identity;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.VmId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/**
 * Records for which guest a node keeps data that is filed by VMID, such as metrics and log lines.
 *
 * @param directory on the node's own disk; it has one file for each VMID
 */
public record GuestStamps(Path directory, GuestIdentities identities) {
  /**
   * @param present whether it is that of the guest which has the VMID now
   */
  public record Stamp(boolean present, String note) {}

  /** Empty if the data has never been attributed. A damaged stamp is no guest's. */
  public Optional<Stamp> read(VmId vmid) throws IOException {
    String[] parts;
    try {
      parts = ReadLimit.DEFAULT.readString(file(vmid), StandardCharsets.UTF_8).split("\n", 2);
    } catch (NoSuchFileException none) {
      return Optional.empty();
    }
    boolean present =
        GuestUid.parse(parts[0]).filter(identities.owners(vmid)::continues).isPresent();
    return Optional.of(new Stamp(present, parts.length > 1 ? parts[1] : ""));
  }

  /** Attributes the data to the guest that has the VMID. */
  public void write(VmId vmid, String note) throws IOException {
    String text = identities.require(vmid) + "\n" + note;
    Files.createDirectories(directory);
    DurableFile.write(file(vmid), text.getBytes(StandardCharsets.UTF_8));
  }

  private Path file(VmId vmid) {
    return directory.resolve(vmid.toString());
  }
}
