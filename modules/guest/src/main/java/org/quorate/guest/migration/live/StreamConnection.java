package org.quorate.guest.migration.live;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.OutgoingState;
import org.quorate.guest.migration.Passes;
import org.quorate.guest.migration.nodes.StreamAddress;
import org.quorate.guest.migration.qmp.SendingQemu;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.guest.migration.tls.TlsRelay;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.process.TcpOptions;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;

/** Connects the source's QEMU to the target's, directly or through a {@link TlsRelay}. */
final class StreamConnection {
  /** Multifd takes more CPU time than a relay, and is faster only if each thread has a CPU. */
  private static final int MULTIFD_MIN_CPUS = 4;

  /** As long as a silent target is awaited; QEMU also sends nothing while it flushes the disks. */
  private static final Duration STALL_LIMIT = OutgoingState.PATIENCE;

  private static final String FALLBACK =
      "using QEMU's own encryption, which is slower than socat's: ";

  private final GuestSettings settings;
  private final QemuProcesses processes;
  private final VmId vmid;
  private final NodeName there;
  private final MigrationOptions options;
  private final Progress progress;

  /** From {@link #open} until {@link #close}, if the stream has one. */
  private Optional<TlsRelay> relay = Optional.empty();

  /** Why the relay could not connect, until QEMU has; or why it was ended. */
  private String relayFailure = "";

  /** The relay's {@link TlsRelay#activity}, and since when it has had that value. */
  private String activity = "";

  private long activitySinceMs;

  /** The stream's address, from its start until its connection's options are set. */
  private Optional<StreamAddress> untuned = Optional.empty();

  StreamConnection(
      GuestSettings settings,
      QemuProcesses processes,
      VmId vmid,
      NodeName there,
      MigrationOptions options,
      Progress progress) {
    this.settings = settings;
    this.processes = processes;
    this.vmid = vmid;
    this.there = there;
    this.options = options;
    this.progress = progress;
  }

  /** Whether a relay is faster on this node than several connections. */
  boolean prefersRelay() {
    return options.encrypted() && settings.cpus() < MULTIFD_MIN_CPUS && TlsRelay.isInstalled();
  }

  /** Starts the stream, after {@link SendingQemu#prepare}. */
  void open(StreamAddress to) throws IOException, InterruptedException {
    close();
    // A relay has one connection, and its end would lose a guest in post-copy.
    if (to.encrypted() && !to.multifd() && !options.compressed() && !options.postCopy()) {
      startRelay(to);
    }
    try (QmpClient qmp = processes.qmp(vmid)) {
      if (relay.isPresent()) {
        new SendingQemu(qmp).sendThrough(relay.get());
      } else {
        new SendingQemu(qmp).send(to);
      }
      untuned = Optional.of(to);
    }
  }

  /** OpenSSL refuses some old certificates that QEMU accepts. */
  private void startRelay(StreamAddress to) throws InterruptedException {
    if (!TlsRelay.isInstalled()) {
      progress.line(FALLBACK + "install the package socat");
      return;
    }
    Path socket = processes.relaySocket(vmid);
    try (TlsDirectory identity = TlsDirectory.of(settings)) {
      relay = Optional.of(TlsRelay.connect(to, there, identity, socket));
    } catch (IOException failed) {
      close();
      relayFailure = ErrorText.describe(failed);
      progress.line(FALLBACK + relayFailure);
    }
  }

  /** Call when the stream is connected. If the kernel denies these options, QEMU is only slower. */
  void tuneOnce(Passes passes) throws IOException {
    if (untuned.isEmpty()) {
      return;
    }
    StreamAddress to = untuned.get();
    relayFailure = "";
    boolean limited = passes.single() && !options.postCopy();
    Optional<Long> pid = limited || !to.encrypted() ? sender() : Optional.empty();
    if (pid.isPresent() && limited) {
      // QEMU's monitor hangs while it sends the last pages, so nothing could cancel a stream whose
      // target fails then. After a single pass, these are more than the socket buffers.
      var unused = TcpOptions.limitSilence(pid.get(), to.port());
    }
    if (pid.isPresent() && !to.encrypted()) {
      // The last bytes would wait 40 ms. With TLS, each page's header would become a packet.
      var unused = TcpOptions.sendAtOnce(pid.get(), to.port());
    }
    untuned = Optional.empty();
  }

  private Optional<Long> sender() throws IOException {
    return relay.isPresent() ? relay.get().pid() : processes.find(vmid).map(QemuProcess::pid);
  }

  /** Call repeatedly. QEMU would wait for a stalled relay forever, even with its guest paused. */
  void endStalledRelay() {
    String now = relay.map(TlsRelay::activity).orElse("");
    if (now.isEmpty() || !now.equals(activity)) {
      activity = now;
      activitySinceMs = TargetHeartbeat.now();
    } else if (TargetHeartbeat.now() - activitySinceMs > STALL_LIMIT.toMillis()) {
      close();
      relayFailure = "nothing was sent for " + STALL_LIMIT.toSeconds() + " s";
    }
  }

  /** The time until the next {@link #endStalledRelay} is no stall. */
  void expectPause() {
    activity = "";
  }

  /** Adds the relay's error to QEMU's, which then knows nothing of the network. */
  String explain(String error) {
    String cause = relay.map(TlsRelay::error).orElse(relayFailure);
    return cause.isEmpty() ? error : error + " (" + cause + ")";
  }

  /** Ends the relay, if there is one. */
  void close() {
    relay.ifPresent(TlsRelay::close);
    relay = Optional.empty();
  }
}
