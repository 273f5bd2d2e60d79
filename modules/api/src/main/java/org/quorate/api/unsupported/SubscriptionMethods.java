package org.quorate.api.unsupported;

import java.util.List;
import java.util.Map;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;

/** A node's subscription, which monitoring clients read with every poll. */
public final class SubscriptionMethods implements MethodSet {
  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/subscription",
            "Get the subscription status: always 'notfound'.",
            Parameters.none(),
            Permission.anyUser(),
            call -> Map.of("status", "notfound", "message", "Quorate does not use subscriptions")));
  }
}
