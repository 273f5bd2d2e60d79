package org.quorate.tree.identity;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.FirewallPaths;
import org.quorate.tree.Batch;
import org.quorate.tree.Mount;
import org.quorate.tree.ReplicatedFiles;
import org.quorate.tree.TextDigest;

/**
 * Records for which guest {@code firewall/VMID.fw} was written. Its name cannot tell the leftover
 * of a guest whose configuration was removed by hand from the rules of a guest that does not exist
 * yet. The record is {@code GUEST DIGEST}, so it says nothing about a file with other content.
 *
 * @param etcPve normally {@code /etc/pve}
 */
public record RulesOwner(Path etcPve, VmId vmid) {
  private static final String DIRECTORY = "priv/guest-rules";

  /** Whether a configuration only reserves its VMID; the creation may be undone. */
  public static boolean isReservation(String config) {
    return config.strip().matches("lock: *(create|clone)");
  }

  /** Whether the file was written for another guest than the one that has the VMID, if any. */
  public boolean isFormerGuest() throws IOException {
    Optional<GuestUid> owner = recorded();
    return owner.isPresent() && !new GuestIdentities(etcPve).owners(vmid).continues(owner.get());
  }

  /** Records the file as that of the guest, if both exist. */
  public void record() throws IOException {
    Optional<FileText> rules = rules();
    if (rules.isPresent()) {
      Batch batch = new Batch();
      if (follow(rules.get(), batch)) {
        ReplicatedFiles.at(etcPve).apply(batch);
      }
    }
  }

  /**
   * Adds the record to a batch that replaces the file. A former guest's file stays that guest's.
   *
   * @return whether the record changes
   */
  public boolean follow(FileText next, Batch batch) throws IOException {
    boolean exists =
        GuestIdentities.config(etcPve, vmid).filter(text -> !isReservation(text)).isPresent();
    Optional<String> line =
        (exists ? Optional.of(new GuestIdentities(etcPve).require(vmid)) : recorded())
            .map(owner -> line(owner, next));
    if (line.isEmpty() || line.equals(stored())) {
      return false;
    }
    batch.directories(DIRECTORY).replace(path(), line.get());
    return true;
  }

  /** Call when the file is removed: the same rules may be written for the next guest. */
  public void forget() throws IOException {
    Files.deleteIfExists(etcPve.resolve(path()));
  }

  private Optional<GuestUid> recorded() throws IOException {
    String line = stored().orElse("");
    Optional<FileText> rules = line.isEmpty() ? Optional.empty() : rules();
    return GuestUid.parse(line.split(" ", 2)[0])
        .filter(owner -> rules.isPresent() && line(owner, rules.get()).equals(line));
  }

  private static String line(GuestUid owner, FileText rules) {
    return owner + " " + TextDigest.of(rules.text()) + "\n";
  }

  private Optional<FileText> rules() throws IOException {
    return Mount.file(etcPve.resolve(FirewallPaths.guest(vmid)));
  }

  private Optional<String> stored() throws IOException {
    return Mount.file(etcPve.resolve(path())).map(FileText::text);
  }

  private String path() {
    return DIRECTORY + "/" + vmid;
  }
}
