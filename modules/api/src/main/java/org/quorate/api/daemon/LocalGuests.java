package org.quorate.api.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.quorate.cluster.status.GuestStates;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.guest.GuestStatus;
import org.quorate.guest.RecoveryListener;
import org.quorate.guest.vm.Guests;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.VmId;
import org.quorate.operations.schedule.Scheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's guests as the other nodes are told of them. */
final class LocalGuests implements GuestStates {
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final Duration RETRY_WRITE = Duration.ofSeconds(5);
  private static final Logger LOG = LoggerFactory.getLogger(LocalGuests.class);

  private final Guests guests;
  private final MetricStore history;
  private final RecoveryListener findings;

  /**
   * @param findings hears what became of the work of the daemon before
   */
  LocalGuests(Guests guests, MetricStore history, RecoveryListener findings) {
    this.guests = guests;
    this.history = history;
    this.findings = findings;
  }

  /** Finds the guests that outlived the daemon before, as soon as /etc/pve can be read. */
  void recoverWhenMounted(Scheduler scheduler, Path etcPve) {
    AtomicBoolean started = new AtomicBoolean();
    scheduler.until(
        "guest-startup",
        RETRY,
        () -> {
          if (!started.get()) {
            if (!Files.exists(etcPve.resolve(".version"))) {
              return Optional.of(RETRY);
            }
            guests.recovery().start(scheduler, findings);
            started.set(true);
            guests.warmUp();
          }
          return hasDirectory() ? Optional.empty() : Optional.of(RETRY_WRITE);
        });
  }

  /** Who moves a guest's file here by hand expects its directory. */
  private boolean hasDirectory() {
    try {
      guests.configs().makeDirectory();
      return true;
    } catch (IOException later) {
      LOG.debug("the guests' directory waits for quorum: {}", later.getMessage());
      return false;
    }
  }

  @Override
  public Map<VmId, Map<String, Object>> now() {
    Map<VmId, Map<String, Object>> out = new TreeMap<>();
    try {
      for (GuestStatus guest : guests.driver().list()) {
        if (guest.run().isEmpty() && guest.reason().isPresent()) {
          out.put(
              guest.vmid(),
              Map.of("status", guest.word(), GuestState.REASON, guest.reason().get()));
        }
        guest
            .run()
            .ifPresent(
                run -> {
                  Map<String, Object> row = row(guest, run);
                  out.put(guest.vmid(), row);
                  history.guest(guest.vmid(), figures(guest, row));
                });
      }
      // Whoever has their configuration must not start them while they run here.
      guests
          .misplaced()
          .find()
          .keySet()
          .forEach(vmid -> out.put(vmid, Map.of("status", "running")));
    } catch (IOException unreadable) {
      LOG.debug("guests: {}", unreadable.getMessage());
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
    return out;
  }

  private static Map<String, Object> row(GuestStatus guest, GuestStatus.Run run) {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("status", guest.word());
    if (guest.reason().isPresent()) {
      out.put(GuestState.QMP_STATUS, run.qmpStatus());
      out.put(GuestState.REASON, guest.reason().get());
    }
    out.put("uptime", run.uptime().toSeconds());
    out.put("cpu", run.cpu());
    out.put("mem", run.memoryBytes());
    out.put("netin", run.netInBytes());
    out.put("netout", run.netOutBytes());
    out.put("diskread", run.diskReadBytes());
    out.put("diskwrite", run.diskWriteBytes());
    return out;
  }

  /** As the history names them: the row with the guest's limits. */
  private static Map<String, Object> figures(GuestStatus guest, Map<String, Object> row) {
    Map<String, Object> out = new LinkedHashMap<>(row);
    out.keySet().removeAll(Set.of(GuestState.QMP_STATUS, GuestState.REASON));
    out.computeIfPresent(
        "mem", (key, used) -> Math.min(((Number) used).longValue(), guest.maxMemoryBytes()));
    out.put("maxcpu", guest.cpus());
    out.put("maxmem", guest.maxMemoryBytes());
    out.put("disk", 0);
    out.put("maxdisk", guest.maxDiskBytes());
    return out;
  }
}
