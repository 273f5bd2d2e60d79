package org.quorate.storage.vma;

import org.quorate.model.Explained;
import org.quorate.model.Message;

/** A fault in an archive. {@link VmaReader} adds the archive's name to the message. */
final class Malformed extends Exception implements Explained {
  private static final long serialVersionUID = 1L;

  private final transient Message why;

  Malformed(Message why) {
    super(why.text());
    this.why = why;
  }

  @Override
  public Message message() {
    return why;
  }
}
