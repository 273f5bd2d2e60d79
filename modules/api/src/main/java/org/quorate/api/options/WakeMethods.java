package org.quorate.api.options;

import java.io.IOException;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Verb;
import org.quorate.cluster.options.OptionStore;
import org.quorate.host.network.WakeOnLan;

/** Wakes powered-off nodes with Wake-on-LAN. */
public final class WakeMethods implements MethodSet {
  record WakeOnLanState(boolean configured) {}

  private final OptionStore options;
  private final WakeOnLan wakeOnLan;

  public WakeMethods(OptionStore options, WakeOnLan wakeOnLan) {
    this.options = options;
    this.wakeOnLan = wakeOnLan;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/wakeonlan",
            "Check whether a node has the 'wakeonlan' option, also while it is offline.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.PowerMgmt"),
            Target.ANY_NODE,
            Answering.with(
                WakeOnLanState.class, call -> new WakeOnLanState(!option(call).isEmpty()))),
        new Method(
            Verb.POST,
            "/nodes/{node}/wakeonlan",
            "Wake a node with Wake-on-LAN, using its 'wakeonlan' option.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.PowerMgmt"),
            Target.ANY_NODE, // the node itself is off and cannot answer
            this::wake));
  }

  private Object wake(Call call) throws IOException {
    return wakeOnLan.wake(call.node(), option(call));
  }

  private String option(Call call) throws IOException {
    return options.read(OptionStore.pathOf(call.node())).values().getOrDefault("wakeonlan", "");
  }
}
