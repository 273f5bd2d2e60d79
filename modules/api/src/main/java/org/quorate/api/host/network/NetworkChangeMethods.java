package org.quorate.api.host.network;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.InterfacesView;
import org.quorate.host.network.NetworkEditor;
import org.quorate.host.network.NetworkReload;

/** {@code /nodes/{node}/network}: stages, applies and reverts changes. */
public final class NetworkChangeMethods implements MethodSet {
  private static final String ALL = "/nodes/{node}/network";
  private static final String ONE = ALL + "/{iface}";
  private static final Permission MAY_CHANGE = Permission.on("/nodes/{node}", "Sys.Modify");

  private final NetworkEditor editor;
  private final NetworkReload reload;

  public NetworkChangeMethods(NetworkEditor editor, NetworkReload reload) {
    this.editor = editor;
    this.reload = reload;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            ALL,
            "Create a network interface, as a pending change.",
            InterfaceParameters.declare(
                    Parameters.builder()
                        .required("iface", InterfaceParameters.NAME, "Interface name"))
                .build(),
            MAY_CHANGE,
            this::create),
        new Method(
            Verb.PUT,
            ONE,
            "Update a network interface, as a pending change.",
            InterfaceParameters.declare(Parameters.builder())
                .optional("delete", Type.LIST, "Settings to delete")
                .build(),
            MAY_CHANGE,
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Delete a network interface, as a pending change.",
            Parameters.none(),
            MAY_CHANGE,
            this::remove),
        new Method(
            Verb.PUT,
            ALL,
            "Apply the pending network changes. They are rolled back if the node loses contact"
                + " with the cluster.",
            Parameters.builder()
                .noEffect("regenerate-frr", Type.BOOLEAN, "FRR is not supported")
                .build(),
            MAY_CHANGE,
            this::apply),
        new Method(
            Verb.DELETE,
            ALL,
            "Discard the pending network changes.",
            Parameters.none(),
            MAY_CHANGE,
            call -> forget()));
  }

  private static String name(Call call) {
    String name = call.path("iface");
    InterfaceParameters.NAME
        .refusal(name)
        .ifPresent(why -> {
          throw ApiException.parameter("iface", why);
        });
    return name;
  }

  private @Nullable Object create(Call call) throws IOException {
    editor.create(call.string("iface"), call.all());
    return null;
  }

  private @Nullable Object change(Call call) throws IOException {
    editor.update(name(call), call.all(), call.list("delete"));
    return null;
  }

  private @Nullable Object remove(Call call) throws IOException {
    editor.remove(name(call));
    return null;
  }

  private @Nullable Object forget() throws IOException {
    editor.revert();
    return null;
  }

  private Object apply(Call call) {
    reload.requireReady();
    return call.tasks()
        .start("srvreload", "networking", call.user(), log -> reload.run(log, InterfacesView::text))
        .toString();
  }
}
