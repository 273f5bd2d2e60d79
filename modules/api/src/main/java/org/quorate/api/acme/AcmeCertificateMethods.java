package org.quorate.api.acme;

import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.acme.AcmeCertificates;
import org.quorate.cluster.acme.AcmeStatus;
import org.quorate.operations.tasks.TaskBody;

/** A node's ACME certificate. */
public record AcmeCertificateMethods(AcmeCertificates certificates) implements MethodSet {
  private static final String PATH = "/nodes/{node}/certificates/acme/certificate";

  @Override
  public List<Method> methods() {
    Permission modify = Permission.on("/nodes/{node}", "Sys.Modify");
    return List.of(
        new Method(
            Verb.POST,
            PATH,
            "Order a certificate for the node's ACME domains; it takes effect immediately.",
            force("Replace an existing certificate"),
            modify,
            call -> start(call, "acmenewcert", certificates.order(call.flag("force", false)))),
        new Method(
            Verb.PUT,
            PATH,
            "Renew the node's ACME certificate.",
            force("Renew even if it is not due, or is a custom certificate"),
            modify,
            call -> start(call, "acmerenew", certificates.renew(call.flag("force", false)))),
        new Method(
            Verb.DELETE,
            PATH,
            "Revoke and remove the node's ACME certificate.",
            Parameters.none(),
            modify,
            call -> start(call, "acmerevoke", certificates.revoke())),
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/acme",
            "Show whether and when the node's certificate is renewed.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            Answering.with(AcmeStatus.class, call -> certificates.status())));
  }

  private static Parameters force(String description) {
    return Parameters.builder().optional("force", Type.BOOLEAN, description).build();
  }

  private static String start(Call call, String type, TaskBody body) {
    return call.tasks().start(type, "", call.user(), body).toString();
  }
}
