package org.quorate.api.cluster;

import java.util.List;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.cluster.pki.CertificateAuthorityRenewer;

/** Renews the CA that signs the nodes' certificates. */
public final class CertificateAuthorityMethods implements MethodSet {

  private final CertificateAuthorityRenewer renewer;

  public CertificateAuthorityMethods(CertificateAuthorityRenewer renewer) {
    this.renewer = renewer;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/cluster/quorate/authority",
            "Renew the cluster CA and the ticket signing keys, which invalidates the copies on"
                + " removed nodes. All users must log in again.",
            Parameters.none(),
            Permission.rootOnly(),
            call ->
                call.tasks().start("renewauthority", "", call.user(), renewer::renew).toString()),
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/authority",
            "Get the CAs that a node trusts; used between nodes during a CA renewal.",
            Parameters.none(),
            Permission.nodesOnly(),
            call -> renewer.report()));
  }
}
