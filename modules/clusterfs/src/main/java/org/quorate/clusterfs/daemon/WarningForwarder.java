package org.quorate.clusterfs.daemon;

/** Writes the daemon's own warnings to the cluster log. */
final class WarningForwarder {
  private static final int SYSLOG_WARNING = 4;
  private static final String IDENT = "root@pam";
  private static final String TAG = "quorate-clusterfs";

  private WarningForwarder() {}

  /** Logs asynchronously: the engine's thread must not wait for its own queue. */
  static void say(Engine engine, String sentence) {
    long pid = ProcessHandle.current().pid();
    Thread.ofVirtual().start(() -> engine.log(SYSLOG_WARNING, IDENT, TAG, pid, sentence));
  }
}
