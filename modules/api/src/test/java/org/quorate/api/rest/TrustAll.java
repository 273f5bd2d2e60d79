package org.quorate.api.rest;

import java.security.cert.X509Certificate;
import javax.net.ssl.X509TrustManager;

/** A client that presents no certificate and verifies none, like curl -k. */
final class TrustAll implements X509TrustManager {
  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType) {}

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType) {}

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}
