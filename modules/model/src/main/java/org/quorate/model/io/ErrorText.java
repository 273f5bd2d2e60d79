package org.quorate.model.io;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.PortUnreachableException;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeoutException;
import org.quorate.model.Explained;
import org.quorate.model.Message;

/**
 * Describes an exception for a log or for the administrator. The JDK's own message may be null, or
 * only the name of a file or host.
 */
public final class ErrorText {
  /** A chain of causes can be a cycle. */
  private static final int CAUSES_MAX = 8;

  /** From strerror(3): the JDK and other programs report no error number. */
  private static final List<Message> SYSTEM_ERRORS =
      List.of(
          Message.of("errno.no-space", "No space left on device"),
          Message.of("errno.read-only", "Read-only file system"),
          Message.of("errno.io", "Input/output error"));

  private ErrorText() {}

  /** What failed and why, such as {@code /etc/hosts: permission denied}. */
  public static String describe(Throwable failure) {
    Throwable inner = unwrapped(failure);
    String text = withObject(inner);
    Throwable cause = inner.getCause();
    // Other causes may quote their input, which can be a secret.
    boolean fromSystem = cause instanceof FileSystemException || cause instanceof SocketException;
    return cause != null
            && fromSystem
            && !(inner instanceof Explained)
            && !lowerCase(text).contains(lowerCase(reason(cause)))
        ? text + ": " + withObject(cause)
        : text;
  }

  /** As {@link #describe}, with the code if the exception has one. */
  public static Message message(Throwable failure) {
    return unwrapped(failure) instanceof Explained explained
        ? explained.message()
        : withSystemCode(describe(failure));
  }

  private static Message withSystemCode(String text) {
    for (Message reason : SYSTEM_ERRORS) {
      if (text.equals(reason.text())) {
        return reason;
      }
      int objectEnd = text.length() - (": " + reason).length();
      if (objectEnd > 0 && text.endsWith(": " + reason)) {
        return reason.about(text.substring(0, objectEnd));
      }
    }
    return Message.verbatim(text);
  }

  /** Only why it failed, for a sentence that names the object itself. */
  public static String reason(Throwable failure) {
    String message = failure.getMessage();
    return switch (failure) {
      case FileSystemException file when file.getReason() != null -> file.getReason();
      case AccessDeniedException _ -> "permission denied";
      case NoSuchFileException _ -> "it does not exist";
      case FileAlreadyExistsException _ -> "it exists already";
      case DirectoryNotEmptyException _ -> "the directory is not empty";
      case NotDirectoryException _ -> "it is not a directory";
      case CharacterCodingException _ -> "it is not UTF-8";
      case UnknownHostException _ -> "the name cannot be resolved";
      case Error _ -> failure.toString();
      case Throwable _ when message != null -> message;
      case InterruptedException _ -> "interrupted";
      case TimeoutException _ -> "timed out";
      case EOFException _ -> "unexpected end of data";
      case PortUnreachableException _ -> "nothing listens on its UDP port";
      case ConnectException _ when innermost(failure) instanceof UnresolvedAddressException ->
          "the name cannot be resolved";
      case ConnectException _ -> "cannot connect: refused or unreachable";
      case ClosedChannelException _ -> "the file or connection was closed";
      case Throwable _
          when failure.getCause() instanceof IOException cause && cause.getMessage() != null ->
          reason(cause);
      default -> failure.toString();
    };
  }

  /** The first cause, which a network library wraps. Its text may quote a secret. */
  public static Throwable innermost(Throwable failure) {
    Throwable inner = failure;
    for (int depth = 0; depth < CAUSES_MAX && inner.getCause() != null; depth++) {
      inner = inner.getCause();
    }
    return inner;
  }

  private static String withObject(Throwable failure) {
    String message = failure.getMessage();
    String reason = reason(failure);
    if (message == null
        || !(failure instanceof FileSystemException || failure instanceof UnknownHostException)) {
      return reason;
    }
    return message.endsWith(reason) || message.contains(": ") ? message : message + ": " + reason;
  }

  /** Without the wrappers that only repeat their cause, such as {@code UncheckedIOException}. */
  private static Throwable unwrapped(Throwable failure) {
    Throwable inner = failure;
    for (int depth = 0; depth < CAUSES_MAX; depth++) {
      Throwable cause = inner.getCause();
      if (cause == null || !cause.toString().equals(inner.getMessage())) {
        break;
      }
      inner = cause;
    }
    return inner;
  }

  private static String lowerCase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
