package org.quorate.api.cluster;

import java.util.List;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.cluster.pki.CertificateAuthorityRenewer;

/** Reports the CAs that a node trusts, for the node that renews the CA. */
public final class CertificateAuthorityMethods implements MethodSet {

  private final CertificateAuthorityRenewer renewer;

  public CertificateAuthorityMethods(CertificateAuthorityRenewer renewer) {
    this.renewer = renewer;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/authority",
            "Get the CAs that a node trusts; used between nodes during a CA renewal.",
            Parameters.none(),
            Permission.nodesOnly(),
            call -> renewer.report()));
  }
}
