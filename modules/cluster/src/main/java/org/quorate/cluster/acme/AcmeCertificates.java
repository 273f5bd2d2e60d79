package org.quorate.cluster.acme;

import java.io.IOException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import org.quorate.cluster.acme.challenge.ChallengeResponse;
import org.quorate.cluster.acme.challenge.DnsRecords;
import org.quorate.cluster.acme.config.AcmeAccount;
import org.quorate.cluster.acme.config.OrderPlan;
import org.quorate.cluster.pki.CertificateNames;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.cluster.pki.KeyPairs;
import org.quorate.cluster.pki.NodeCertificates;
import org.quorate.cluster.pki.Pem;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.operations.tasks.TaskBody;

/**
 * Orders and revokes this node's certificate, one task at a time. A request is checked at once and
 * returns the body of its task.
 */
public final class AcmeCertificates {
  private final AcmeNode node;
  private final NodeCertificates files;
  private final AcmeHost host;
  private final PendingCertificate pending;
  private final DnsRecords records;
  private final ReentrantLock running = new ReentrantLock();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  public AcmeCertificates(AcmeNode node, NodeCertificates files, AcmeHost host) {
    this.node = node;
    this.files = files;
    this.host = host;
    pending = new PendingCertificate(node, files, host.state().resolve("pending.json"));
    records = new DnsRecords(node.tree(), host.hooks(), host.state().resolve("dns-records.json"));
  }

  /** The listener is called whenever the certificate may have changed. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  public AcmeStatus status() throws IOException {
    return node.status(host.clock().instant());
  }

  /**
   * @param force replace an existing certificate
   */
  public TaskBody order(boolean force) throws IOException {
    String present = node.certificateText();
    if (!force && !present.isEmpty()) {
      throw ManagedCertificate.parse(present).isPresent() ? alreadyOrdered() : customExists();
    }
    return replace(present);
  }

  /**
   * @param force also if it is not due, or Quorate did not order it
   */
  public TaskBody renew(boolean force) throws IOException {
    String present = presentCertificate();
    if (!force) {
      Instant due =
          ManagedCertificate.parse(present)
              .orElseThrow(AcmeCertificates::customExists)
              .schedule()
              .due()
              .truncatedTo(ChronoUnit.SECONDS);
      if (host.clock().instant().isBefore(due)) {
        throw Refused.parameter(
            "force",
            Message.of(
                "acme.not-due",
                "the certificate is not due for renewal before {time}: set 'force' to renew it now",
                due.toString()));
      }
    }
    return replace(present);
  }

  /** Revokes the certificate, and removes it when the CA has confirmed that. */
  public TaskBody revoke() throws IOException {
    String present = presentCertificate();
    X509Certificate certificate = Pem.certificate(present, node.certificatePath());
    Optional<String> orderedBy = ManagedCertificate.parse(present).map(ManagedCertificate::account);
    boolean known =
        orderedBy.isPresent() && node.tree().exists(AcmeAccount.pathOf(orderedBy.get()));
    AcmeAccount account =
        AcmeAccount.read(node.tree(), known ? orderedBy.get() : node.options().account());
    return task(log -> {
      host.network().client(account.directory()).revoke(account, certificate);
      log.line("revoked the certificate " + Fingerprint.of(certificate).value());
      files.exclusively(() -> {
        if (node.certificateText().equals(present)) {
          files.removeCustom();
          node.tree().remove(node.attemptPath());
          log.line("port 8006 now uses the certificate from the cluster CA");
        }
      });
    });
  }

  private String presentCertificate() throws IOException {
    String present = node.certificateText();
    if (present.isEmpty()) {
      throw new Refused(
          Message.of(
              "acme.no-certificate",
              "node {node} has no ACME certificate: order one with 'pvenode acme cert order'",
              node.name()));
    }
    return present;
  }

  private static Refused alreadyOrdered() {
    return Refused.parameter(
        "force",
        Message.of(
            "acme.already-ordered",
            "the node already has an ACME certificate: set 'force' to order a new one"));
  }

  private static Refused customExists() {
    return Refused.parameter(
        "force",
        Message.of(
            "certificate.custom-exists",
            "the node already has a custom certificate: set 'force' to replace it"));
  }

  private TaskBody replace(String present) throws IOException {
    OrderPlan plan = node.plan();
    plan.domains().values().forEach(plugin -> node.requireUsable(plugin, host.hooks()));
    return task(log -> {
      log.line(
          "ordering a certificate for "
              + String.join(", ", plan.names())
              + " with account "
              + plan.accountName());
      records.removeAll(log);
      KeyPair key = KeyPairs.rsa(KeyPairs.NODE_BITS);
      List<X509Certificate> chain =
          host.network()
              .client(plan.account().directory())
              .order(plan, key, () -> new ChallengeResponse(host.port(), records, log), log);
      if (chain.isEmpty() || !CertificateNames.of(chain.getFirst()).containsAll(plan.names())) {
        throw new ExplainedIOException(
            Message.of(
                "acme.wrong-certificate",
                "the CA returned no certificate for all ordered domains"));
      }
      Uninterruptible.run(() ->
          pending.save(
              key.getPrivate(), ManagedCertificate.text(plan.accountName(), chain), present));
      try {
        install(log);
      } catch (IOException unwritable) {
        log.warn(
            "the certificate is issued, and will be installed when /etc/pve is writable: "
                + ErrorText.describe(unwritable));
      }
    });
  }

  private void install(Progress log) throws IOException {
    if (!host.quorate().getAsBoolean()) {
      throw new ExplainedIOException(noQuorum());
    }
    ManagedCertificate installed = pending.install(host.clock().instant());
    log.line(
        "installed the certificate "
            + installed.fingerprint()
            + ", valid until "
            + installed.schedule().notAfter());
  }

  private static Message noQuorum() {
    return Message.of("start.quorum.none", "this node has no quorum, see 'pvecm status'");
  }

  private TaskBody task(TaskBody body) {
    if (!host.quorate().getAsBoolean()) {
      throw new Refused(noQuorum());
    }
    return log -> {
      if (!running.tryLock()) {
        throw new Refused(
            Message.of(
                "acme.busy",
                "another ACME task is running on node {node}: wait for it, or stop it",
                node.name()));
      }
      try {
        if (pending.exists()) {
          throw new Refused(
              Message.of(
                  "acme.pending",
                  "an issued certificate still waits for its installation: check that /etc/pve is"
                      + " writable, and try again"));
        }
        body.run(log);
      } finally {
        running.unlock();
        listeners.forEach(Runnable::run);
      }
    };
  }

  /** Completes what an earlier order has left; false while a task is running. */
  boolean recover(Progress log) throws IOException, InterruptedException {
    if (!pending.exists() && !records.exist()) {
      return !running.isLocked();
    }
    if (!running.tryLock()) {
      return false;
    }
    try {
      if (pending.exists()) {
        install(log);
        listeners.forEach(Runnable::run);
      }
      records.removeAll(log);
      return true;
    } finally {
      running.unlock();
    }
  }
}
