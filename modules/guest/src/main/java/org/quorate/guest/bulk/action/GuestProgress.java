package org.quorate.guest.bulk.action;

import org.quorate.model.Progress;

/** One guest's messages in a shared task log. */
record GuestProgress(Progress log, BulkGuest guest) implements Progress {
  @Override
  public void line(String text) {
    log.line(guest.label() + ": " + text);
  }

  @Override
  public void warn(String text) {
    log.warn(guest.label() + ": " + text);
  }
}
