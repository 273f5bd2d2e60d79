package org.quorate.ha.daemon;

import java.util.HashMap;
import java.util.Map;
import org.quorate.model.config.FileNotice;
import org.slf4j.Logger;

/** Logs a persistent problem once, and again when its message changes. */
final class LogOnce {
  private final Logger log;

  /** The last message for each subject; removed when the problem is resolved. */
  private final Map<String, String> said = new HashMap<>();

  LogOnce(Logger log) {
    this.log = log;
  }

  void warn(FileNotice notice) {
    warn(notice.toString(), notice.toString());
  }

  /**
   * @param about the subject of the message; replaces an earlier message for it
   * @return whether the message was new
   */
  synchronized boolean warn(String about, String sentence) {
    boolean news = !sentence.equals(said.put(about, sentence));
    if (news) {
      log.warn("{}", sentence);
    }
    return news;
  }

  /** Marks the problem as resolved. */
  synchronized void over(String about) {
    said.remove(about);
  }
}
