package org.quorate.api;

import java.util.TreeSet;
import org.quorate.model.Quoted;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who changed what, from where, and how it ended: a line in the daemon's log for each call that is
 * no GET. Of parameters it has the names only, since values may be secrets; the history of
 * configuration files has what they became.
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
