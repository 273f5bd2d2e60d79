package org.quorate.storage.directory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.quorate.datastore.Verification;
import org.quorate.model.Message;
import org.quorate.storage.BackupDetails;
import org.quorate.storage.BackupName;

/** The file beside an archive that says why its last verification failed. */
public final class ArchiveDamage {
  private static final String SUFFIX = ".damaged";

  private ArchiveDamage() {}

  /** Does nothing for a file that retention ignores, because it lacks a backup's name. */
  public static void record(Path archive, Message reason) throws IOException {
    if (BackupName.parse(String.valueOf(archive.getFileName())).isPresent()
        && Files.exists(archive)) {
      DirectoryFiles.replace(
          marker(archive), (reason.text() + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  public static void clear(Path archive) throws IOException {
    if (Files.exists(marker(archive))) { // on a read-only mount, even an absent file is an error
      Files.deleteIfExists(marker(archive));
    }
  }

  static BackupDetails details(Path archive) {
    Path marker = marker(archive);
    if (!Files.exists(marker)) {
      return BackupDetails.NONE;
    }
    Verification.Status damaged =
        new Verification.Status(
            Verification.State.DAMAGED,
            marker.toFile().lastModified() / 1000,
            Message.verbatim(BackupNotes.read(marker).strip()));
    return new BackupDetails(
        "", Optional.of(damaged), Optional.empty(), List.of(), Optional.empty());
  }

  private static Path marker(Path archive) {
    return archive.resolveSibling(archive.getFileName() + SUFFIX);
  }
}
