package org.quorate.api.cluster;

import java.util.function.Consumer;
import org.quorate.model.Progress;
import org.slf4j.Logger;

/**
 * What work in the background says goes to the daemon's log.
 *
 * @param told hears it, too
 */
record LoggedWork(Logger log, Consumer<String> told) implements Progress {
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
