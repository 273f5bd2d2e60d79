package org.quorate.model.io;

import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;

/** Describes why a file cannot be read. The messages of some exceptions have only its name. */
public final class ReadFailure {
  private ReadFailure() {}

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
