package org.quorate.api.cluster;

import java.util.function.Consumer;
import org.quorate.api.TaskLog;
import org.slf4j.Logger;

/**
 * What work in the background says goes to the daemon's log.
 *
 * @param told hears it, too
 */
record LoggedWork(Logger log, Consumer<String> told) implements TaskLog {
  @Override
  public void line(String text) {
    log.info("{}", text);
    told.accept(text);
  }

  @Override
  public void warn(String text) {
    log.warn("{}", text);
    told.accept(text);
  }
}
