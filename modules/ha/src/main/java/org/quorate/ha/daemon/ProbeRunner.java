package org.quorate.ha.daemon;

import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.quorate.ha.guestcalls.LocalApi;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.probe.HealthReading.Answer;
import org.quorate.ha.probe.PublishedHealth;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ErrorText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Probes guests in the background, a few in parallel; the next round collects the results. */
final class ProbeRunner {
  private static final Logger LOG = LoggerFactory.getLogger("health");

  /** Further probes wait for a slot; a probe that did not run counts as no strike. */
  private static final int LOOKS_AT_ONCE_MAX = 16;

  /** Runs one probe; may block up to the check's timeout. */
  interface Look {
    boolean answers(ServiceId guest, Probe probe, Duration limit)
        throws IOException, InterruptedException;
  }

  private final Look look;
  private final Predicate<ServiceId> paused;
  private final Runnable wake;
  private final Semaphore turns = new Semaphore(LOOKS_AT_ONCE_MAX, true);

  /** Results that no round has collected yet; guarded by itself. */
  private final Map<ServiceId, Answer> answers = new HashMap<>();

  /** Each guest's last probe failure; never removed, so that users can see when it occurred. */
  private final Map<ServiceId, PublishedHealth.Failure> failed = new ConcurrentHashMap<>();

  /**
   * @param paused whether a guest is paused, in which case a missing response is inconclusive
   */
  ProbeRunner(Look look, Predicate<ServiceId> paused, Runnable wake) {
    this.paused = paused;
    this.look = look;
    this.wake = wake;
  }

  /**
   * @param undisturbed asked at the end of the probe; if false, a missing response is inconclusive
   */
  void begin(HealthCheck check, BooleanSupplier undisturbed) {
    Thread.ofVirtual().name("probe " + check.service()).start(() -> run(check, undisturbed));
  }

  private void run(HealthCheck check, BooleanSupplier undisturbed) {
    Answer answer = Answer.UNKNOWN;
    try {
      turns.acquire();
      try {
        Answer found = look(check);
        answer = found == Answer.SILENT && !undisturbed.getAsBoolean() ? Answer.UNKNOWN : found;
      } finally {
        turns.release();
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } finally {
      synchronized (answers) {
        answers.put(check.service(), answer);
      }
      if (answer != Answer.ANSWERED) {
        wake.run();
      }
    }
  }

  /** A failure that is not caused by the guest itself is inconclusive. */
  private Answer look(HealthCheck check) throws InterruptedException {
    Duration limit = Duration.ofSeconds(check.timeoutSeconds());
    try {
      if (look.answers(check.service(), check.probe(), limit)) {
        return Answer.ANSWERED;
      }
      failed(check, "unexpected response");
      return Answer.SILENT;
    } catch (LocalApi.Refused no) {
      if (no.isForNow()) {
        failed(check, ErrorText.describe(no));
        return Answer.UNKNOWN;
      }
      return silent(check, no);
    } catch (UnknownHostException nameless) {
      LOG.warn(
          "{}: cannot resolve the probe's host name {}", check.service(), check.probe().shown());
      failed(check, "cannot resolve the probe's host name");
      return Answer.UNKNOWN;
    } catch (IOException broken) {
      return switch (check.probe()) {
        case Probe.Agent ignored -> {
          failed(check, "quorate-api cannot run the probe: " + ErrorText.describe(broken));
          yield Answer.UNKNOWN;
        }
        case Probe.Tcp ignored -> silent(check, broken);
        case Probe.Http ignored -> silent(check, broken);
        case Probe.Delay ignored -> Answer.UNKNOWN;
      };
    }
  }

  private Answer silent(HealthCheck check, IOException why) {
    if (paused.test(check.service())) {
      failed(check, "the guest is paused");
      return Answer.UNKNOWN;
    }
    LOG.info(
        "{}: {} did not respond: {}",
        check.service(),
        check.probe().shown(),
        ErrorText.describe(why));
    failed(check, ErrorText.describe(why));
    return Answer.SILENT;
  }

  private void failed(HealthCheck check, String why) {
    failed.put(check.service(), new PublishedHealth.Failure(Instant.now().getEpochSecond(), why));
  }

  /** The last failed probe of each guest. */
  Map<ServiceId, PublishedHealth.Failure> failed() {
    return Map.copyOf(failed);
  }

  /** The results since the last call. */
  Map<ServiceId, Answer> takeAnswers() {
    synchronized (answers) {
      Map<ServiceId, Answer> all = Map.copyOf(answers);
      answers.clear();
      return all;
    }
  }
}
