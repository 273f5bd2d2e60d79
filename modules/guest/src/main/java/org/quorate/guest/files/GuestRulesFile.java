package org.quorate.guest.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.FirewallPaths;
import org.quorate.tree.Mount;
import org.quorate.tree.batch.ReplicatedWrite;
import org.quorate.tree.identity.RulesOwner;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A guest's {@code firewall/VMID.fw}, which is copied byte for byte.
 *
 * @param root normally {@code /etc/pve}
 */
public record GuestRulesFile(Path root, VmId vmid) {
  private static final Logger log = LoggerFactory.getLogger(GuestRulesFile.class);

  /** Relative to the root. */
  public String name() {
    return FirewallPaths.guest(vmid);
  }

  public Optional<FileText> read() throws IOException {
    return Mount.file(root.resolve(name()));
  }

  /** Replaces the file atomically; empty removes it. */
  public void set(Optional<FileText> rules) throws IOException {
    if (rules.isPresent()) {
      Files.createDirectories(root.resolve("firewall"));
      owner().forget();
      ReplicatedWrite.replace(root.resolve(name()), rules.get().bytes());
      owner().record();
    } else {
      remove();
    }
  }

  /**
   * Also removes the last valid rules, which the firewall keeps in case the file is damaged.
   *
   * @return whether the file existed
   */
  public boolean remove() throws IOException {
    boolean existed = Files.deleteIfExists(root.resolve(name()));
    owner().forget();
    removeLastValid();
    return existed;
  }

  /** For which guest the file was written. */
  public RulesOwner owner() {
    return new RulesOwner(root, vmid);
  }

  /** For a new guest: a former guest's rules become {@code VMID.fw.former}, which has no effect. */
  public void vacate() throws IOException {
    Optional<FileText> rules = read();
    if (rules.isPresent() && owner().isFormerGuest()) {
      ReplicatedWrite.replace(root.resolve(name() + ".former"), rules.get().bytes());
      remove();
      log.info("renamed {} to {}.former: it was written for a former guest", name(), name());
    }
  }

  /** For a new guest, which must not fall back to the rules of an earlier one. */
  public void removeLastValid() throws IOException {
    Files.deleteIfExists(root.resolve(FirewallPaths.lastValid(vmid)));
  }
}
