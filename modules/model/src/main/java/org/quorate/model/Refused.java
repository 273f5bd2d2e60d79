package org.quorate.model;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The operation is not allowed now; nothing was done. The message is for the administrator and
 * names the remedy.
 */
public final class Refused extends RuntimeException implements Explained {
  private static final long serialVersionUID = 1L;

  /** Why. The API maps each reason to a status code. */
  public enum Reason {
    /** The state of the object or of the cluster forbids it. */
    STATE,
    /** The object that the request names does not exist; see {@link ObjectKind}. */
    MISSING,
    /** See {@link Refused#parameters()}. */
    PARAMETER,
    /** The credentials are missing or wrong. */
    UNAUTHENTICATED,
    /** The caller lacks a privilege. */
    FORBIDDEN,
    NOT_FOUND,
    /** A limit on the number or rate of requests is reached. */
    LIMIT
  }

  private final Reason reason;
  private final transient Message message;
  private final transient Map<String, Message> parameters;

  /** Without a code: only for a refusal that the API never reports. */
  public Refused(String message) {
    this(Message.verbatim(message));
  }

  public Refused(Message message) {
    this(Reason.STATE, message);
  }

  public Refused(Message message, Throwable cause) {
    this(Reason.STATE, message, Map.of(), cause);
  }

  public Refused(Reason reason, Message message) {
    this(reason, message, Map.of(), null);
  }

  private Refused(
      Reason reason, Message message, Map<String, Message> parameters, @Nullable Throwable cause) {
    super(message.text(), cause);
    this.message = message;
    this.reason = reason;
    this.parameters = Map.copyOf(parameters);
  }

  /** The value of one named parameter is wrong. */
  public static Refused parameter(String name, Message why) {
    return ofParameters(Map.of(name, why));
  }

  /** The values of these parameters are wrong. */
  public static Refused ofParameters(Map<String, Message> why) {
    return new Refused(
        Reason.PARAMETER,
        Message.of("parameter.verification-failed", "Parameter verification failed."),
        why,
        null);
  }

  /** The named object does not exist. The message must have the words for that. */
  public static Refused missing(Message message) {
    return new Refused(Reason.MISSING, message);
  }

  /** The same refusal, beginning with the words by which clients recognize the failed action. */
  public Refused prefixed(Message words) {
    return new Refused(reason, words.then("", message), parameters, this);
  }

  /** The caller lacks the privilege that {@code missing} names. */
  public static Refused denied(Message missing) {
    return new Refused(
        Reason.FORBIDDEN,
        Message.of("permission.denied", "Permission check failed ({reason})", missing));
  }

  public Reason reason() {
    return reason;
  }

  /** What is wrong with each parameter; empty unless the reason is {@link Reason#PARAMETER}. */
  public Map<String, Message> parameters() {
    return parameters;
  }

  @Override
  public Message message() {
    return message;
  }
}
