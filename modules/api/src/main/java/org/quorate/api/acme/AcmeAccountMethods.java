package org.quorate.api.acme;

import java.io.IOException;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.acme.AcmeAccountName;
import org.quorate.cluster.acme.AcmeAccounts;
import org.quorate.cluster.acme.AcmeDirectory;
import org.quorate.cluster.acme.client.AcmeMetadata;
import org.quorate.cluster.acme.client.Registration;
import org.quorate.cluster.acme.config.AcmeAccountRow;
import org.quorate.cluster.acme.config.AcmeOptions;
import org.quorate.cluster.acme.config.ConfigId;

/** ACME accounts, and what their CAs say about themselves. */
public record AcmeAccountMethods(AcmeAccounts accounts) implements MethodSet {
  private static final String ALL = "/cluster/acme/account";
  private static final String ONE = ALL + "/{name}";
  private static final String CONTACT = "Email addresses for the CA's messages";

  @Override
  public List<Method> methods() {
    // A URL of the caller's choice could probe the node's networks.
    Permission chosenUrl = Permission.on("/", "Sys.Modify").ifGiven("directory");
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "List the ACME accounts.",
            Parameters.none(),
            Permission.anyUser(),
            Answering.withList(AcmeAccountName.class, call -> accounts.names())),
        new Method(
            Verb.POST,
            ALL,
            "Register an ACME account with a CA.",
            registration(),
            Permission.rootOnly(),
            this::register),
        new Method(
            Verb.GET,
            ONE,
            "Get an ACME account.",
            Parameters.none(),
            Permission.rootOnly(),
            Answering.with(AcmeAccountRow.class, call -> accounts.row(call.path("name")))),
        new Method(
            Verb.PUT,
            ONE,
            "Change an ACME account's contacts, or refresh its details from the CA.",
            Parameters.builder().optional("contact", Type.LIST, CONTACT).build(),
            Permission.rootOnly(),
            this::update),
        new Method(
            Verb.DELETE,
            ONE,
            "Deactivate an ACME account at its CA, and remove it.",
            Parameters.builder()
                .optional(
                    "force", Type.BOOLEAN, "Remove the account even if the CA does not confirm")
                .build(),
            Permission.rootOnly(),
            this::deactivate),
        new Method(
            Verb.GET,
            "/cluster/acme/directories",
            "List the known ACME directories.",
            Parameters.none(),
            Permission.anyUser(),
            Answering.withList(AcmeDirectory.class, call -> AcmeDirectory.KNOWN)),
        new Method(
            Verb.GET,
            "/cluster/acme/meta",
            "Ask a CA for its terms of service and requirements.",
            withDirectory().build(),
            Permission.on("/nodes", "Sys.Audit").and(chosenUrl),
            Answering.with(AcmeMetadata.class, call -> accounts.metadata(directory(call)))),
        new Method(
            Verb.GET,
            "/cluster/acme/tos",
            "Ask a CA for the URL of its terms of service.",
            withDirectory().build(),
            Permission.anyUser().and(chosenUrl),
            Answering.withAnswerOf(
                String.class, call -> accounts.metadata(directory(call)).termsOfService())));
  }

  private static Parameters.Builder withDirectory() {
    return Parameters.builder()
        .optional(
            "directory",
            Type.matching("https://[^\\s/@]{1,260}(/[!-~]{0,1000})?"),
            "URL of the CA's ACME directory (default: Let's Encrypt)");
  }

  private static String directory(Call call) {
    return call.optional("directory").orElse(AcmeDirectory.DEFAULT.url());
  }

  private static Parameters registration() {
    return withDirectory()
        .optional("name", Type.matching(ConfigId.PATTERN), "Name of the account (default: default)")
        .required("contact", Type.LIST, CONTACT)
        .optional(
            "tos_url",
            Type.text(1, 1024),
            "URL of the CA's terms of service; setting it accepts them")
        .optional("eab-kid", Type.text(1, 1024), "Key identifier for external account binding")
        .optional(
            "eab-hmac-key", Type.text(1, 1024), "HMAC key for external account binding, in base64")
        .requires("eab-kid", "eab-hmac-key")
        .requires("eab-hmac-key", "eab-kid")
        .build();
  }

  private String register(Call call) {
    String name = call.optional("name").orElse(AcmeOptions.DEFAULT_ACCOUNT);
    Registration request =
        new Registration(
            directory(call),
            call.list("contact"),
            call.optional("tos_url"),
            call.optional("eab-kid")
                .map(id -> Registration.ExternalAccount.of(id, call.string("eab-hmac-key"))));
    return call.tasks()
        .start("acmeregister", name, call.user(), accounts.register(name, request))
        .toString();
  }

  private String update(Call call) throws IOException {
    String name = call.path("name");
    List<String> contacts = call.list("contact");
    return call.tasks()
        .start(
            contacts.isEmpty() ? "acmerefresh" : "acmeupdate",
            name,
            call.user(),
            accounts.update(name, contacts))
        .toString();
  }

  private String deactivate(Call call) {
    String name = call.path("name");
    return call.tasks()
        .start(
            "acmedeactivate",
            name,
            call.user(),
            accounts.deactivate(name, call.flag("force", false)))
        .toString();
  }
}
