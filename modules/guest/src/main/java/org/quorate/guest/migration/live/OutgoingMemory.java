package org.quorate.guest.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.StageOutcome;
import org.quorate.guest.migration.StreamOptions;
import org.quorate.guest.migration.TransferStats;
import org.quorate.guest.migration.nodes.StreamAddress;
import org.quorate.guest.migration.nodes.TargetNode;
import org.quorate.guest.migration.qmp.SendingQemu;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.qmp.QmpException;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/** The memory transfer of a live migration: the commands to the source's QEMU. */
final class OutgoingMemory {
  private static final Duration POLL = Duration.ofMillis(20);
  private static final Duration RETRY = Duration.ofSeconds(1);
  private static final Duration LINE_EVERY = Duration.ofSeconds(1);

  /** QEMU serves one connection at a time, so it is released after this many polls. */
  private static final int LOOKS = 40;

  /** The rounds in which a guest with a low dirty rate sends nearly all of its memory. */
  private static final int FIRST_ROUNDS = 3;

  /** After a failed stream QEMU needs a moment to resume the guest. */
  private static final int RECOVERY_LOOKS = 100;

  private final GuestSettings settings;
  private final QemuProcesses processes;
  private final Migration migration;
  private final VmId vmid;
  private final NodeName there;
  private final TargetNode target;
  private final TargetHeartbeat contact;
  private final MigrationOptions options;
  private final Progress progress;
  private final OutgoingDisks disks;
  private final Runnable standsStill;

  /** When the last line about the stream was written. */
  private long lineNanos;

  /** The current downtime limit. */
  private int downtimeMs;

  /** Set once, when post-copy was requested: QEMU cannot undo that. */
  private boolean goesOver;

  /**
   * @param standsStill called when the guest is paused and only the last of its memory is in
   *     transit
   */
  OutgoingMemory(
      GuestSettings settings,
      QemuProcesses processes,
      Migration migration,
      NodeName there,
      TargetNode target,
      TargetHeartbeat contact,
      MigrationOptions options,
      Progress progress,
      OutgoingDisks disks,
      Runnable standsStill) {
    this.settings = settings;
    this.processes = processes;

    this.migration = migration;
    this.vmid = migration.vmid();
    this.there = there;
    this.target = target;
    this.contact = contact;
    this.options = options;
    this.progress = progress;
    this.disks = disks;
    this.standsStill = standsStill;
    this.downtimeMs = options.firstDowntimeMs();
  }

  /** The stream options to request from the target. */
  StreamOptions streamOptions() throws InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      return options.stream().offeringMultifd(new SendingQemu(qmp).canUseMultifd());
    } catch (IOException silent) {
      return options.stream(); // prepare() reports a QEMU that does not answer
    }
  }

  /** Configures everything but the destination, while the target is still preparing. */
  StageResult prepare() throws InterruptedException {
    return prepare(options.encrypted());
  }

  private StageResult prepare(boolean encrypted) throws InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      SendingQemu qemu = new SendingQemu(qmp);
      if (!encrypted) {
        qemu.prepare(there, Optional.empty(), options);
        return StageResult.of(StageOutcome.DONE);
      }
      try (TlsDirectory identity = TlsDirectory.of(settings)) {
        qemu.prepare(there, Optional.of(identity), options);
      }
      return StageResult.of(StageOutcome.DONE);
    } catch (IOException no) {
      return new StageResult(
          StageOutcome.NOT_DONE, "QEMU cannot start the migration: " + no.getMessage());
    }
  }

  /** Starts the memory transfer, after the local disks were copied. */
  StageResult send(StreamAddress to) throws InterruptedException {
    String how = to.encrypted() ? " (TLS)" : " (not encrypted)";
    progress.line("starting online/live migration on " + to.uri() + how);
    if (to.multifd()) {
      progress.line("using several connections for the memory transfer (multifd)");
    }
    if (to.encrypted() && !options.encrypted()) { // a node of an earlier release always encrypts
      StageResult again = prepare(true);
      if (again.answer() != StageOutcome.DONE) {
        return again;
      }
    }
    progress.line("migration downtime limit: " + options.downtimeMs() + " ms");
    if (options.bytesPerSecond() > 0) {
      progress.line("migration speed limit: " + options.bytesPerSecond() / 1024 + " KiB/s");
    }
    if (options.localDisks()) {
      StageResult copied = copyDisks(to);
      if (copied.answer() != StageOutcome.DONE) {
        return copied;
      }
    }
    try (QmpClient qmp = processes.qmp(vmid)) {
      new SendingQemu(qmp).send(to);
      return StageResult.of(StageOutcome.DONE);
    } catch (QmpException no) {
      return new StageResult(
          StageOutcome.NOT_DONE, "QEMU refused the migration: " + no.getMessage());
    } catch (IOException unknown) {
      return silent(unknown);
    }
  }

  /** Nothing was sent yet: when this fails, the guest never stopped. */
  private StageResult copyDisks(StreamAddress to) throws InterruptedException {
    try {
      if (disks.needsMirrors()) {
        disks.copy(
            new Mirrors.Peer(
                to.address(),
                target.openDisks(migration),
                there.value(),
                target.zeroedDisks(migration)),
            options.bytesPerSecond(),
            () -> !contact.isSilent(false));
      }
      disks.prepareSync(() -> !contact.isSilent(false));
      return StageResult.of(StageOutcome.DONE);
    } catch (IOException | Refused | InvalidInput failed) {
      return failed("cannot mirror the disks: ", failed, StageOutcome.NOT_DONE);
    }
  }

  /** The guest is paused: sends the last disk blocks, then continues the switchover. */
  private StageResult finishDisks() throws InterruptedException {
    try {
      if (!disks.finish(migration, () -> !contact.isSilent(true))) {
        return new StageResult(StageOutcome.SILENT, "node '" + there + "' became unreachable");
      }
      standsStill.run();
      return StageResult.of(StageOutcome.GOING_ON);
    } catch (IOException failed) {
      return failed("cannot complete the disk mirrors: ", failed, StageOutcome.SILENT);
    }
  }

  private StageResult failed(String what, Exception reason, StageOutcome answer) {
    StageResult reply = silent(new IOException(what + reason.getMessage(), reason));
    return reply.answer() == StageOutcome.ENDED ? reply : new StageResult(answer, reply.why());
  }

  /** Polls the stream briefly, and finishes the disks when it waits for them. */
  StageResult watch() throws InterruptedException {
    StageResult reply = watchStream();
    return reply.answer() == StageOutcome.HERE ? finishDisks() : reply;
  }

  /** {@link StageOutcome#HERE} when the stream waits for the disks. */
  private StageResult watchStream() throws InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      SendingQemu qemu = new SendingQemu(qmp);
      for (int look = 0; look < LOOKS; look++) {
        TransferStats transfer = qemu.transfer();
        if (transfer.waitsForDisks()) {
          return StageResult.of(StageOutcome.HERE);
        }
        switch (transfer.sending()) {
          case ACTIVE -> {
            show(transfer, qemu);
            if (options.postCopy() && transfer.rounds() > 1 && !goesOver) {
              progress.line(
                  "switching to post-copy: the VM runs on the target while its remaining memory is transferred");
              goesOver = true;
              qemu.startPostCopy();
            }
            if (silent(qemu)) {
              return new StageResult(
                  StageOutcome.SILENT, "node '" + there + "' became unreachable");
            }
          }
          case COMPLETED -> {
            progress.line(transfer.summary());
            progress.line("migration status: " + transfer.status());
            return StageResult.of(StageOutcome.DONE);
          }
          case NONE, FAILED, ENDED -> {
            String why = transfer.error().isEmpty() ? transfer.status() : transfer.error();
            return new StageResult(StageOutcome.NOT_DONE, "the migration stream ended: " + why);
          }
        }
        // With disks to finish, the guest is paused for longer than the target would wait.
        if (qemu.awaitChange(POLL) && !options.localDisks()) {
          standsStill.run();
        }
      }
      return StageResult.of(StageOutcome.GOING_ON);
    } catch (IOException unknown) {
      Thread.sleep(POLL);
      return silent(unknown);
    }
  }

  private boolean silent(SendingQemu qemu) throws IOException, InterruptedException {
    // A heartbeat that is recent enough for the commit is also recent enough for the stream.
    if (!contact.isSilent(true)) {
      return false;
    }
    return contact.isSilent(!qemu.state().equals("running"));
  }

  private void show(TransferStats transfer, SendingQemu qemu)
      throws IOException, InterruptedException {
    if (transfer.hasFigures() && System.nanoTime() - lineNanos >= LINE_EVERY.toNanos()) {
      lineNanos = System.nanoTime();
      progress.line(transfer.line());
    }
    int allowed =
        transfer.rounds() > FIRST_ROUNDS
            ? options.downtimeMs(transfer.rounds())
            : options.firstDowntimeMs();
    if (allowed > downtimeMs) {
      downtimeMs = allowed;
      if (allowed > options.downtimeMs()) {
        progress.line(transfer.raisedDowntimeLine(allowed));
      }
      qemu.downtime(allowed);
    }
  }

  /** Cancels the stream, unless it has completed. */
  StageResult cancel() throws InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      SendingQemu qemu = new SendingQemu(qmp);
      if (!goesOver) {
        qemu.cancel();
      }
      for (int look = 0; look < LOOKS; look++) {
        TransferStats transfer = qemu.transfer();
        switch (transfer.sending()) {
          case ACTIVE -> {
            if (look > 0 && transfer.status().equals("cancelling")) {
              qemu.disconnect();
            }
            Thread.sleep(POLL);
          }
          case COMPLETED -> {
            return StageResult.of(StageOutcome.DONE);
          }
          case NONE, FAILED, ENDED -> {
            return StageResult.of(StageOutcome.NOT_DONE);
          }
        }
      }
      return StageResult.of(StageOutcome.GOING_ON);
    } catch (IOException unknown) {
      Thread.sleep(POLL);
      return silent(unknown);
    }
  }

  /** Checks whether the guest is running after its stream ended. */
  StageResult check() throws InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      SendingQemu qemu = new SendingQemu(qmp);
      for (int look = 0; look < RECOVERY_LOOKS; look++) {
        if (qemu.state().equals("running")) {
          return StageResult.of(StageOutcome.DONE);
        }
        Thread.sleep(POLL);
      }
      return StageResult.of(StageOutcome.NOT_DONE);
    } catch (IOException unknown) {
      Thread.sleep(RETRY);
      return silent(unknown);
    }
  }

  /** Resumes the guest on this node. */
  StageResult goOn() throws InterruptedException {
    progress.line("resuming VM " + vmid + " on this node");
    try (QmpClient qmp = processes.qmp(vmid)) {
      SendingQemu qemu = new SendingQemu(qmp);
      if (!qemu.state().equals("running")) {
        qemu.run();
      }
      return StageResult.of(StageOutcome.DONE);
    } catch (QmpException no) {
      progress.line("cannot resume the VM yet: " + no.getMessage());
      Thread.sleep(RETRY);
      return new StageResult(StageOutcome.NOT_DONE, String.valueOf(no.getMessage()));
    } catch (IOException unknown) {
      Thread.sleep(RETRY);
      return silent(unknown);
    }
  }

  /** Interprets a missing response: the guest may have exited meanwhile. */
  StageResult silent(IOException why) {
    try {
      if (processes.find(vmid).isEmpty()) {
        return new StageResult(StageOutcome.ENDED, "the VM stopped during the migration");
      }
    } catch (IOException unreadable) {
      why.addSuppressed(unreadable);
    }
    return new StageResult(StageOutcome.UNKNOWN, String.valueOf(why.getMessage()));
  }
}
