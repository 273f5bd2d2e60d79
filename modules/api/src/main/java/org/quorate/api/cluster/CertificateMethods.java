package org.quorate.api.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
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
            "Make the node's certificate anew; it is taken up at once.",
            Parameters.none(),
            Permission.rootOnly(),
            call -> maker.make().stream().map(Path::toString).toList()),
        new Method(
            Verb.GET,
            ALL + "/info",
            "The node's certificates.",
            Parameters.none(),
            Permission.anyUser(),
            call -> certificates.all()),
        new Method(
            Verb.POST,
            OWN,
            "Show a certificate of your own on port 8006; it is taken up at once.",
            restartable()
                .required("certificates", PEM, "In PEM, the node's first, then its chain")
                .optional("key", PEM, "In PEM; without it the key that is there stays")
                .optional("force", Type.BOOLEAN, "Replace the one that is there")
                .build(),
            Permission.on("/nodes/{node}", "Sys.Modify"),
            call ->
                certificates.installCustom(
                    call.string("certificates"), call.optional("key"), call.flag("force", false))),
        new Method(
            Verb.DELETE,
            OWN,
            "Show the cluster's certificate on port 8006 again.",
            restartable().build(),
            Permission.on("/nodes/{node}", "Sys.Modify"),
            this::removeCustom));
  }

  private static Parameters.Builder restartable() {
    return Parameters.builder()
        .optional("restart", Type.BOOLEAN, "Without effect: nothing needs a restart");
  }

  private @Nullable Object removeCustom(Call call) throws IOException {
    certificates.removeCustom();
    return null;
  }
}
