package org.quorate.api;

import java.util.TreeSet;
import org.quorate.model.Quoted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs who changed what, from where, and with which result: one line in the daemon's log for each
 * call other than GET. Only parameter names are logged, since values may be secrets; the history of
 * the configuration files shows the result.
 */
final class AuditLog {
  private static final Logger LOG = LoggerFactory.getLogger("audit");

  private AuditLog() {}

  /**
   * @param outcome {@code OK}, or the refusal
   */
  static void record(Request request, String outcome) {
    Caller caller = request.caller();
    if (request.verb() == Verb.GET || caller.user() == null) {
      return;
    }
    LOG.info("{}", line(request, outcome));
  }

  static String line(Request request, String outcome) {
    Caller caller = request.caller();
    return "user="
        + caller.user()
        + " from="
        + Quoted.of(caller.address())
        + " "
        + request.verb()
        + " "
        + Quoted.of(request.path())
        + " ("
        + Quoted.of(String.join(",", new TreeSet<>(request.parameters().keySet())))
        + "): "
        + Quoted.of(outcome);
  }
}
