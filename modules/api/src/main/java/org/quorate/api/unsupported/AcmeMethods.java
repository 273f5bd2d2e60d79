package org.quorate.api.unsupported;

import java.util.List;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.unsupported.EmptyMethods.Settings;
import org.quorate.cluster.unsupported.UnsupportedSettings;

/** ACME accounts and plugins; see {@link EmptyMethods}. */
public record AcmeMethods(UnsupportedSettings settings) implements MethodSet {
  private static final String ACME = "/cluster/acme";

  @Override
  public List<Method> methods() {
    EmptyMethods to = new EmptyMethods("acme");
    Parameters plain = Parameters.none();
    Permission any = Permission.anyUser();
    Settings accounts = call -> settings.acmeAccounts();
    to.list(ACME + "/account", "ACME accounts", plain, any, accounts);
    to.object(
        ACME + "/account/{name}",
        KindNames.ACME_ACCOUNT,
        "name",
        plain,
        Permission.rootOnly(),
        accounts);
    Settings plugins = call -> settings.acmePlugins();
    Permission modify = Permission.on("/", "Sys.Modify");
    to.list(
        ACME + "/plugins",
        "ACME plugins",
        Parameters.builder()
            .optional("type", Type.oneOf("dns", "standalone"), "Only this type")
            .build(),
        modify,
        plugins);
    to.object(ACME + "/plugins/{id}", KindNames.ACME_PLUGIN, "id", plain, modify, plugins);
    to.list(ACME + "/directories", "known ACME directories", plain, any, EmptyMethods.NONE);
    to.list(
        ACME + "/challenge-schema",
        "supported ACME challenge types",
        plain,
        any,
        EmptyMethods.NONE);
    to.list(
        "/nodes/{node}/certificates/acme", "node's ACME methods", plain, any, EmptyMethods.NONE);
    return to.methods();
  }
}
