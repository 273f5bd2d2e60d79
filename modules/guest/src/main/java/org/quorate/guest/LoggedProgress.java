package org.quorate.guest;

import org.quorate.model.GuestType;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the progress of an operation on a guest that has no task log. */
public record LoggedProgress(GuestType type, VmId vmid) implements Progress {
  private static final Logger log = LoggerFactory.getLogger(LoggedProgress.class);

  @Override
  public void line(String text) {
    log.info("{}: {}", type.label(vmid), text);
  }

  @Override
  public void warn(String text) {
    log.warn("{}: {}", type.label(vmid), text);
  }
}
