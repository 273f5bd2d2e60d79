package org.quorate.cluster.acme;

import java.util.List;

/** A well-known CA. */
public record AcmeDirectory(String name, String url) {
  public static final AcmeDirectory DEFAULT =
      new AcmeDirectory("Let's Encrypt V2", "https://acme-v02.api.letsencrypt.org/directory");
  public static final List<AcmeDirectory> KNOWN =
      List.of(
          DEFAULT,
          new AcmeDirectory(
              "Let's Encrypt V2 Staging",
              "https://acme-staging-v02.api.letsencrypt.org/directory"));
}
