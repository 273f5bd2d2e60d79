package org.quorate.health;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.Message;

/**
 * One problem.
 *
 * @param id {@code CHECK/KEY}; the same for as long as the problem lasts
 * @param title what is wrong, without a full stop; its code begins with {@code finding.CHECK}
 * @param remedy what to do, in sentences; the manual lists {@code remedy.X} for {@code finding.Y}
 *     if X and Y are equal, or one continues the other after a dot
 * @param subject what it is about, by {@link #NODE} and the other label names
 * @param causes IDs of findings that would explain this one; a final {@code *} matches any rest
 * @param notifyAfter how long it must last to be notified; empty if another message reports it
 */
public record Finding(
    String id,
    HealthStatus status,
    Message title,
    Message remedy,
    Map<String, String> subject,
    List<String> causes,
    Optional<Duration> notifyAfter,
    AffectedGuests affected) {
  public static final String NODE = "node";
  public static final String STORAGE = "storage";
  public static final String VMID = "vmid";
  public static final String JOB = "job-id";

  /** The ACL paths, separated by spaces, that a reader must all be allowed to audit. */
  public static final String ACCESS = "acl-paths";

  /** Longer than Corosync needs to detect a failed node, whose symptoms come first. */
  private static final Duration USUAL_DELAY = Duration.ofSeconds(20);

  public Finding {
    subject = Map.copyOf(subject);
    causes = List.copyOf(causes);
    Message line = title.replacing(text -> text.replaceAll("\\p{Cc}+", " "));
    title = new Message(line.code(), line.arguments(), line.text().strip());
  }

  public static Finding warning(String id, Message title, Message remedy) {
    return of(HealthStatus.WARNING, id, title, remedy);
  }

  public static Finding critical(String id, Message title, Message remedy) {
    return of(HealthStatus.CRITICAL, id, title, remedy);
  }

  public static Finding of(HealthStatus status, String id, Message title, Message remedy) {
    return new Finding(
        id,
        status,
        title,
        remedy,
        Map.of(),
        List.of(),
        Optional.of(USUAL_DELAY),
        AffectedGuests.NONE);
  }

  /** The name of its check. */
  public String check() {
    return id.substring(0, id.indexOf('/'));
  }

  public Finding about(String label, Object value) {
    Map<String, String> more = new HashMap<>(subject);
    more.put(label, value.toString());
    return new Finding(id, status, title, remedy, more, causes, notifyAfter, affected);
  }

  public Finding affecting(Message what, List<AffectedGuests.Guest> guests) {
    return new Finding(
        id, status, title, remedy, subject, causes, notifyAfter, new AffectedGuests(what, guests));
  }

  public Finding causedBy(String... ids) {
    return new Finding(
        id,
        status,
        title,
        remedy,
        subject,
        Stream.concat(causes.stream(), Stream.of(ids)).toList(),
        notifyAfter,
        affected);
  }

  public Finding notifiedAfter(Duration delay) {
    return new Finding(id, status, title, remedy, subject, causes, Optional.of(delay), affected);
  }

  public Finding notNotified() {
    return new Finding(id, status, title, remedy, subject, causes, Optional.empty(), affected);
  }

  /** Whether one of its possible causes is that finding. */
  boolean isExplainedBy(Finding other) {
    return !other.id.equals(id)
        && causes.stream()
            .anyMatch(cause ->
                cause.endsWith("*")
                    ? other.id.startsWith(cause.substring(0, cause.length() - 1))
                    : other.id.equals(cause));
  }
}
