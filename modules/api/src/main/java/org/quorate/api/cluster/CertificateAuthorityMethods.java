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
            "Renew the authority that signs the nodes' certificates, and the keys for tickets: what"
                + " a removed node has of them is worth nothing then. Users log in again.",
            Parameters.none(),
            Permission.rootOnly(),
            call ->
                call.tasks().start("renewauthority", "", call.user(), renewer::renew).toString()),
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/authority",
            "Whom a node trusts, for the one that renews the authority.",
            Parameters.none(),
            Permission.nodesOnly(),
            call -> renewer.report()));
  }
}
