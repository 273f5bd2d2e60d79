package org.quorate.guest.restore;

import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import java.util.UUID;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.files.GuestRulesFile;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.PendingOperation;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.tree.TextDigest;

/**
 * The firewall rules of a restore. They are written right before the configuration. Those that they
 * replace are in the journal meanwhile, and return if the configuration was not written.
 *
 * @param archived empty leaves the present rules: the backup may predate the firewall
 * @param mayReplace whether the caller may change the rules of an existing guest
 */
public record RestoredRules(Optional<FileText> archived, boolean mayReplace) {
  private static final String FORMER_CONFIG = "former-config";
  private static final String FORMER_RULES = "former-rules";
  private static final String NEW_RULES = "new-rules";

  /** For an existing guest. Call with its lock held. */
  void install(
      RecordedVolumes.Context<?> context,
      OperationKind kind,
      VmId vmid,
      GuestConfig old,
      Uninterruptible.Action writeConfig,
      Progress progress)
      throws IOException, InterruptedException {
    GuestRulesFile file = context.store().rules(vmid);
    Optional<FileText> present = file.read();
    if (archived.equals(present)) {
      writeConfig.run();
    } else if (archived.isEmpty()) {
      progress.line("the backup has no firewall rules: " + file.name() + " is kept");
      writeConfig.run();

    } else if (!mayReplace) {
      progress.warn(
          "the firewall rules in the backup are not restored: that requires VM.Config.Network on"
              + " /vms/"
              + vmid);
      writeConfig.run();
    } else {
      Operation record =
          kind.of(vmid + "." + UUID.randomUUID())
              .with("vmid", vmid)
              .with(FORMER_CONFIG, old.digest())
              .with(NEW_RULES, digest(archived.get()));
      if (present.isPresent()) {
        record =
            record.with(FORMER_RULES, Base64.getEncoder().encodeToString(present.get().bytes()));
      }
      progress.line("replacing " + file.name() + " with the firewall rules in the backup");
      replace(context, record, file, writeConfig, progress);
    }
  }

  private void replace(
      RecordedVolumes.Context<?> context,
      Operation record,
      GuestRulesFile file,
      Uninterruptible.Action writeConfig,
      Progress progress)
      throws IOException, InterruptedException {
    try (RunningOperation running = context.journal().begin(record)) {
      try {
        file.set(archived);
        writeConfig.run();
      } catch (IOException | InterruptedException | RuntimeException failed) {
        try { // the record stays, because a failed write may still take effect
          Uninterruptible.run(
              () -> recover(record, file, context.store().require(file.vmid()), progress));
        } catch (IOException | Refused later) {
          failed.addSuppressed(later);
        }
        throw failed;
      }
      context.journal().remove(record.kind(), record.subject());
    }
  }

  /** Takes the rules of an incomplete restore back, unless they have been edited since. */
  static void recover(Operation record, GuestRulesFile file, GuestConfig config, Progress progress)
      throws IOException {
    if (config.digest().equals(record.details().get(FORMER_CONFIG))
        && file.read().map(RestoredRules::digest).equals(Optional.of(record.detail(NEW_RULES)))) {
      file.set(
          Optional.ofNullable(record.details().get(FORMER_RULES))
              .map(text -> FileText.of(Base64.getDecoder().decode(text))));
      progress.line("rolled back " + file.name());
    }
  }

  /** Whether the guest may have the rules of a restore that did not complete. */
  public static boolean isPendingFor(Journal journal, VmId vmid) throws IOException {
    return journal.pending().stream()
        .map(PendingOperation::operation)
        .anyMatch(record ->
            record.mainSubject().equals(vmid.toString())
                && record.details().containsKey(NEW_RULES));
  }

  private static String digest(FileText rules) {
    return TextDigest.of(rules.text());
  }
}
