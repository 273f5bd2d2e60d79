package org.quorate.model.io;

import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** Describes why a file cannot be read. The messages of some exceptions have only its name. */
public final class ReadFailure {
  private ReadFailure() {}

  /** The failure's message, with the reason added if the message is only a file's name. */
  public static String message(Throwable failure) {
    return failure instanceof FileSystemException bare
            && bare.getReason() == null
            && !reason(bare).equals(bare.getMessage())
        ? bare.getMessage() + ": " + reason(bare)
        : String.valueOf(failure.getMessage());
  }

  /** A clause, such as {@code permission denied}. */
  public static String reason(Exception failure) {
    return switch (failure) {
      case AccessDeniedException _ -> "permission denied";
      case NoSuchFileException _ -> "it does not exist";
      case CharacterCodingException _ -> "it is not UTF-8";
      default -> String.valueOf(failure.getMessage());
    };
  }
}
