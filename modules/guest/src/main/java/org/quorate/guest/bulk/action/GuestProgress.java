package org.quorate.guest.bulk.action;

import org.quorate.model.Progress;
import org.quorate.model.VmId;

/** One guest's messages in a shared task log. */
record GuestProgress(Progress log, VmId vmid) implements Progress {
  @Override
  public void line(String text) {
    log.line("VM " + vmid + ": " + text);
  }

  @Override
  public void warn(String text) {
    log.warn("VM " + vmid + ": " + text);
  }
}
