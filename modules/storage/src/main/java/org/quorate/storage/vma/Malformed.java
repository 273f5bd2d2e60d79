package org.quorate.storage.vma;

/** A fault in an archive. {@link VmaReader} adds the archive's name to the message. */
final class Malformed extends Exception {
  private static final long serialVersionUID = 1L;

  Malformed(String why) {
    super(why);
  }
}
