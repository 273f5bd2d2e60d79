package org.quorate.clusterfs.daemon;

/** Why the daemon does not start: one sentence for the administrator. */
final class StartupFailure extends Exception {
  private static final long serialVersionUID = 1L;

  StartupFailure(String sentence) {
    super(sentence);
  }
}
