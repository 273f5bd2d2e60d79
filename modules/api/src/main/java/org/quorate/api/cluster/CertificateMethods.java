package org.quorate.api.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.cluster.pki.CertificateRow;
import org.quorate.cluster.pki.NodeCertificates;

/** A node's certificates: the one from the cluster CA, and a custom one. */
public final class CertificateMethods implements MethodSet {
  /** Issues the node's certificate. */
  public interface Maker {
    /** Returns the files that were written. */
    List<Path> make() throws IOException;
  }

  private static final String ALL = "/nodes/{node}/certificates";
  private static final String OWN = ALL + "/custom";

  /** A chain of a dozen certificates. */
  private static final Type PEM = Type.text(1, 64 * 1024);

  private final Maker maker;
  private final NodeCertificates certificates;

  public CertificateMethods(Maker maker, NodeCertificates certificates) {
    this.maker = maker;
    this.certificates = certificates;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/nodes/{node}/quorate/certificate",
            "Regenerate the node's certificate; it takes effect immediately.",
            Parameters.none(),
            Permission.rootOnly(),
            Answering.withList(
                String.class, call -> maker.make().stream().map(Path::toString).toList())),
        new Method(
            Verb.GET,
            ALL + "/info",
            "List the node's certificates.",
            Parameters.none(),
            Permission.anyUser(),
            Answering.withList(CertificateRow.class, call -> certificates.all())),
        new Method(
            Verb.POST,
            OWN,
            "Install a custom certificate for port 8006; it takes effect immediately.",
            restartable()
                .required(
                    "certificates",
                    PEM,
                    "PEM certificate chain, starting with the node's certificate")
                .optional("key", PEM, "PEM private key (default: keep the existing key)")
                .optional("force", Type.BOOLEAN, "Replace an existing custom certificate")
                .build(),
            Permission.on("/nodes/{node}", "Sys.Modify"),
            Answering.with(
                CertificateRow.class,
                call ->
                    certificates.installCustom(
                        call.string("certificates"),
                        call.optional("key"),
                        call.flag("force", false)))),
        new Method(
            Verb.DELETE,
            OWN,
            "Remove the custom certificate; port 8006 then uses the certificate from the cluster CA.",
            restartable().build(),
            Permission.on("/nodes/{node}", "Sys.Modify"),
            this::removeCustom));
  }

  private static Parameters.Builder restartable() {
    return Parameters.builder().noEffect("restart", Type.BOOLEAN, "no restart is needed");
  }

  private @Nullable Object removeCustom(Call call) throws IOException {
    certificates.removeCustom();
    return null;
  }
}
