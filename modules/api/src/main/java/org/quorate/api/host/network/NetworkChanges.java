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
import org.quorate.model.Quoted;

/** {@code /nodes/{node}/network}: changes that wait, are applied, or are forgotten. */
public final class NetworkChanges implements MethodSet {
  private static final String ALL = "/nodes/{node}/network";
  private static final String ONE = ALL + "/{iface}";
  private static final Permission MAY_CHANGE = Permission.on("/nodes/{node}", "Sys.Modify");

  private final NetworkFiles files;
  private final Reload reload;

  public NetworkChanges(NetworkFiles files, Reload reload) {
    this.files = files;
    this.reload = reload;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            ALL,
            "Prepare a new network interface.",
            InterfaceWish.declare(
                    Parameters.builder().required("iface", InterfaceWish.NAME, "Its name"))
                .build(),
            MAY_CHANGE,
            this::create),
        new Method(
            Verb.PUT,
            ONE,
            "Prepare a change of a network interface.",
            InterfaceWish.declare(Parameters.builder())
                .optional("delete", Type.LIST, "Settings to take away")
                .build(),
            MAY_CHANGE,
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Prepare the end of a network interface.",
            Parameters.none(),
            MAY_CHANGE,
            this::remove),
        new Method(
            Verb.PUT,
            ALL,
            "Apply the prepared changes; what costs the node its cluster is taken back.",
            Parameters.builder()
                .optional("regenerate-frr", Type.BOOLEAN, "Without effect: there is no FRR here")
                .build(),
            MAY_CHANGE,
            this::apply),
        new Method(
            Verb.DELETE,
            ALL,
            "Forget the prepared changes.",
            Parameters.none(),
            MAY_CHANGE,
            call -> forget()));
  }

  private synchronized @Nullable Object create(Call call) throws IOException {
    String name = call.string("iface");
    InterfacesText text = InterfacesText.parse(files.text());
    if (text.has(name)) {
      throw ApiException.parameter("iface", "interface already exists");
    }
    files.prepare(InterfaceWish.of(call, name).applied(text).text());
    return null;
  }

  private synchronized @Nullable Object change(Call call) throws IOException {
    String name = name(call);
    InterfacesText text = InterfacesText.parse(files.text());
    files.prepare(InterfaceWish.of(call, name).applied(text).text());
    return null;
  }

  private static String name(Call call) {
    String name = call.path("iface");
    InterfaceWish.NAME
        .refusal(name)
        .ifPresent(
            why -> {
              throw ApiException.parameter("iface", why);
            });
    return name;
  }

  private synchronized @Nullable Object remove(Call call) throws IOException {
    String name = name(call);
    InterfacesText text = InterfacesText.parse(files.text());
    if (!text.has(name)) {
      throw ApiException.failed(
          "interface '" + Quoted.of(name) + "' is not in /etc/network/interfaces");
    }
    files.prepare(text.without(name).text());
    return null;
  }

  private synchronized @Nullable Object forget() throws IOException {
    files.forget();
    return null;
  }

  private Object apply(Call call) {
    reload.requireProgram();
    if (files.isTrying()) {
      throw ApiException.failed("changes of the network are being applied: wait for their task");
    }
    return call.tasks().start("srvreload", "networking", call.user(), reload::run).toString();
  }
}
