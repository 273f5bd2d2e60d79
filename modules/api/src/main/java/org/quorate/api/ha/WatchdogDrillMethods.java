package org.quorate.api.ha;

import java.io.IOException;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.ha.watchdog.DrillRequests;
import org.quorate.model.io.ErrorText;

/** Hands the request for a watchdog drill to this node's quorate-ha. */
public record WatchdogDrillMethods(DrillRequests requests) implements MethodSet {
  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/nodes/{node}/quorate/watchdog-drill",
            "Test the watchdog by letting it reset a node that has no running guests.",
            Parameters.none(),
            Permission.rootOnly(),
            Answering.with(ArmedWatchdog.class, call -> drill())));
  }

  record ArmedWatchdog(String watchdog, long resetWithinMs) {}

  private ArmedWatchdog drill() {
    try {
      DrillRequests.Armed armed = requests.request();
      return new ArmedWatchdog(armed.watchdog(), armed.resetWithinMs());
    } catch (IOException refused) {
      throw ApiException.failed(ErrorText.message(refused));
    }
  }
}
