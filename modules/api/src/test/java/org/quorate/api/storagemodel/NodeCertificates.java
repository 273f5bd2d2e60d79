package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The certificates that QEMU needs between nodes, made once for all sequences. */
final class NodeCertificates {
  private static final String NEW_KEY =
      "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2";

  /** By their path below /etc/pve. */
  private static final Map<String, byte[]> FILES = new HashMap<>();

  private NodeCertificates() {}

  static synchronized void install(Path etcPve) throws IOException {
    if (FILES.isEmpty()) {
      create(etcPve);
    }
    for (Map.Entry<String, byte[]> file : FILES.entrySet()) {
      Files.write(etcPve.resolve(file.getKey()), file.getValue());
    }
  }

  private static void create(Path etcPve) throws IOException {
    issue(etcPve, "pve-root-ca", "authority", "-addext", "keyUsage=keyCertSign");
    for (String node : TestCluster.NODES) {
      issue(
          etcPve,
          "nodes/" + node + "/pve-ssl",
          node,
          "-CA",
          etcPve + "/pve-root-ca.pem",
          "-CAkey",
          etcPve + "/pve-root-ca.key",
          "-addext",
          "basicConstraints=CA:FALSE",
          "-addext",
          "subjectAltName=DNS:" + node,
          "-addext",
          "keyUsage=digitalSignature,keyEncipherment",
          "-addext",
          "extendedKeyUsage=serverAuth,clientAuth");
    }
  }

  private static void issue(Path etcPve, String file, String name, String... options)
      throws IOException {
    List<String> argv = new ArrayList<>(List.of(NEW_KEY.split(" ")));
    Path base = etcPve.resolve(file);
    argv.addAll(List.of("-subj", "/CN=" + name, "-keyout", base + ".key", "-out", base + ".pem"));
    argv.addAll(List.of(options));
    Host.run(argv.toArray());
    for (String suffix : List.of(".key", ".pem")) {
      FILES.put(file + suffix, Files.readAllBytes(etcPve.resolve(file + suffix)));
    }
  }
}
