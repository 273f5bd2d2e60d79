package org.quorate.cluster.acme.client;

import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.quorate.cluster.acme.challenge.ChallengeResponse;
import org.quorate.cluster.acme.config.AcmeDomain;
import org.quorate.cluster.acme.config.AcmePlugin;
import org.quorate.cluster.acme.config.OrderPlan;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.model.io.ExplainedIOException;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.PollableResource;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;

/**
 * One order (RFC 8555, section 7.4). The domains are validated one after the other, because some
 * DNS providers hold only one TXT value.
 */
record CaOrder(OrderPlan plan, Supplier<ChallengeResponse> responses, Progress log) {
  /** For one validation, and for the issuance. */
  private static final Duration WAIT_LIMIT = Duration.ofMinutes(10);

  private static final long PAUSE_MIN_MS = 500;
  private static final long PAUSE_MAX_MS = 30_000;

  /** A lost connection or a busy CA must not cost an issued certificate. */
  private static final int READ_ATTEMPTS = 3;

  private static final int QUOTED_MAX = 500;

  /** RFC 5280, ub-common-name. */
  private static final int COMMON_NAME_MAX = 64;

  private interface Reading<T> {
    T run() throws AcmeException;
  }

  interface Pause {
    void sleep(Duration time) throws InterruptedException;
  }

  /** A text from the CA, fit for a message. */
  static String quoted(String text) {
    return Quoted.upTo(QUOTED_MAX, text);
  }

  List<X509Certificate> run(Login login, KeyPair key)
      throws AcmeException, IOException, InterruptedException {
    Order order = login.newOrder().domains(plan.names()).create();
    log.line("order: " + quoted(order.getLocation().toString()));
    for (Authorization authorization : order.getAuthorizations()) {
      validate(authorization);
    }
    if (waitWhile(order, Set.of(Status.PENDING)) == Status.READY) {
      log.line("requesting the certificate");
      requestCertificate(order, key);
    }
    if (waitWhile(order, Set.of(Status.READY, Status.PROCESSING)) != Status.VALID) {
      throw new ExplainedIOException(
          Message.of(
              "acme.not-issued",
              "the CA did not issue the certificate: {cause}",
              reason(order.getError(), order.getStatus())));
    }
    return read(
        () -> {
          order.getCertificate().download();
          return order.getCertificate().getCertificateChain();
        },
        Thread::sleep);
  }

  private void requestCertificate(Order order, KeyPair key)
      throws AcmeException, InterruptedException {
    Optional<String> commonName =
        plan.names().stream().filter(name -> name.length() <= COMMON_NAME_MAX).findFirst();
    try {
      order.execute(key, request -> commonName.ifPresent(request::setCommonName));
    } catch (AcmeException failed) {
      // After a lost response, a gateway's error or orderNotReady, the CA may issue all the same.
      try {
        var unused = read(order::fetch, Thread::sleep);
      } catch (AcmeException unknown) {
        failed.addSuppressed(unknown);
        throw failed;
      }
      Status status = order.getStatus();
      boolean accepted = status == Status.PROCESSING || status == Status.VALID;
      boolean hasOwnReason = status == Status.INVALID && order.getError().isPresent();
      if (!accepted && !hasOwnReason) {
        throw failed;
      }
    }
  }

  private void validate(Authorization authorization)
      throws AcmeException, IOException, InterruptedException {
    String name =
        (authorization.isWildcard() ? AcmeDomain.WILDCARD : "")
            + authorization.getIdentifier().getDomain();
    if (authorization.getStatus() == Status.VALID) {
      log.line(quoted(name) + " is already validated");
      return;
    }
    Map.Entry<AcmeDomain, AcmePlugin> domain =
        plan.domains().entrySet().stream()
            .filter(entry -> entry.getKey().name().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new ExplainedIOException(
                    Message.of(
                        "acme.foreign-domain",
                        "the CA asks to validate '{name}', which was not ordered",
                        quoted(name))));
    String type = domain.getValue().dns().isPresent() ? Dns01Challenge.TYPE : Http01Challenge.TYPE;
    Challenge challenge =
        authorization
            .findChallenge(type)
            .orElseThrow(() ->
                new ExplainedIOException(
                    Message.of(
                        "acme.no-challenge",
                        "the CA does not offer {type} for '{name}': use a plugin of the other"
                            + " type",
                        type,
                        name)));
    log.line("validating " + name + " with " + type);
    try (ChallengeResponse response = responses.get()) {
      if (challenge instanceof Dns01Challenge dns) {
        response.publish(domain.getKey(), domain.getValue(), dns.getDigest());
      } else if (challenge instanceof Http01Challenge http) {
        response.serve(http.getToken(), http.getAuthorization());
      }
      if (challenge.getStatus() == Status.PENDING) {
        challenge.trigger();
      }
      Status status = waitWhile(authorization, Set.of(Status.PENDING, Status.PROCESSING));
      if (status != Status.VALID) {
        Message failure =
            Message.of(
                "acme.validation-failed",
                "the CA could not validate '{name}' with {type}: {cause}",
                name,
                type,
                reason(authorization.findChallenge(type).flatMap(Challenge::getError), status));
        throw new ExplainedIOException(
            response.obstacle().map(why -> failure.then("; ", why)).orElse(failure));
      }
    }
  }

  private static Message reason(Optional<Problem> problem, Status status) {
    return problem
        .map(found -> Message.verbatim(quoted(found.toString())))
        .orElseGet(() ->
            Message.of(
                "acme.last-status",
                "its last status was '{status}'",
                status.name().toLowerCase(Locale.ROOT)));
  }

  private static Status waitWhile(PollableResource resource, Set<Status> unfinished)
      throws AcmeException, InterruptedException {
    return waitWhile(resource, unfinished, Thread::sleep);
  }

  /**
   * Returns the first other status, or the last one within the limit. The CA's {@code Retry-After}
   * lengthens a pause, at most to the end of the limit.
   */
  static Status waitWhile(PollableResource resource, Set<Status> unfinished, Pause pause)
      throws AcmeException, InterruptedException {
    long start = System.nanoTime();
    for (long pauseMs = PAUSE_MIN_MS; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MAX_MS)) {
      Optional<Instant> retryAfter = read(resource::fetch, pause);
      Duration left = WAIT_LIMIT.minusNanos(System.nanoTime() - start);
      if (!unfinished.contains(resource.getStatus()) || left.isNegative()) {
        return resource.getStatus();
      }
      long askedMs = millisUntil(retryAfter);
      pause.sleep(Duration.ofMillis(Math.max(pauseMs, Math.min(askedMs, left.toMillis()))));
    }
  }

  /** Repeats after any failure: the error page of a gateway has no ACME problem type. */
  private static <T> T read(Reading<T> reading, Pause pause)
      throws AcmeException, InterruptedException {
    for (int attempt = 1; attempt < READ_ATTEMPTS; attempt++) {
      try {
        return reading.run();
      } catch (AcmeException failed) {
        long askedMs =
            failed instanceof AcmeRateLimitedException busy ? millisUntil(busy.getRetryAfter()) : 0;
        if (askedMs > PAUSE_MAX_MS) {
          throw failed;
        }
        pause.sleep(Duration.ofSeconds(attempt).plusMillis(askedMs));
      }
    }
    return reading.run();
  }

  private static long millisUntil(Optional<Instant> retryAfter) {
    return retryAfter.map(time -> Math.max(0, Instant.now().until(time).toMillis())).orElse(0L);
  }
}
