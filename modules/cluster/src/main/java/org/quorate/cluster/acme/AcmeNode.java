package org.quorate.cluster.acme;

import java.io.IOException;
import java.security.cert.CertificateParsingException;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.cluster.acme.challenge.DnsHooks;
import org.quorate.cluster.acme.challenge.UpdateSettings;
import org.quorate.cluster.acme.config.AcmeDomain;
import org.quorate.cluster.acme.config.AcmeOptions;
import org.quorate.cluster.acme.config.AcmePlugin;
import org.quorate.cluster.acme.config.OrderPlan;
import org.quorate.cluster.acme.config.PluginFile;
import org.quorate.cluster.options.OptionFile;
import org.quorate.cluster.options.OptionStore;
import org.quorate.cluster.pki.CertificateNames;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.Tree;

/** What /etc/pve says about the ACME certificate of any node. */
public record AcmeNode(Tree tree, NodeName name) {
  String path(String file) {
    return "nodes/" + name + "/" + file;
  }

  String certificatePath() {
    return path("pveproxy-ssl.pem");
  }

  String attemptPath() {
    return path("acme-renewal.json");
  }

  /** The file of the custom or managed certificate; empty if there is none. */
  String certificateText() throws IOException {
    return tree.read(certificatePath()).orElse("");
  }

  public AcmeOptions options() throws IOException {
    return AcmeOptions.of(new OptionFile(tree.read(OptionStore.pathOf(name)).orElse("")).values());
  }

  /** Whether the node has domains. Invalid options count, so that they make the renewal fail. */
  public boolean isConfigured() throws IOException {
    try {
      return !options().domains().isEmpty();
    } catch (InvalidInput invalid) {
      return true;
    }
  }

  /** Throws {@link Refused} or {@link InvalidInput} if the settings allow no order. */
  public OrderPlan plan() throws IOException {
    return OrderPlan.read(tree, name, options());
  }

  /** The certificate that is renewed automatically. */
  public Optional<ManagedCertificate> managed() throws IOException {
    return isConfigured() ? ManagedCertificate.parse(certificateText()) : Optional.empty();
  }

  RenewalAttempt lastAttempt(ManagedCertificate certificate) throws IOException {
    RenewalAttempt none = new RenewalAttempt(certificate.fingerprint(), 0, 0, null);
    Optional<String> text = tree.read(attemptPath());
    try {
      return text.map(json -> StoredJson.read(json, RenewalAttempt.class))
          .filter(last -> none.fingerprint().equals(last.fingerprint()))
          .orElse(none);
    } catch (RuntimeException damaged) {
      return none;
    }
  }

  void record(RenewalAttempt attempt) throws IOException {
    tree.write(attemptPath(), StoredJson.text(attempt));
  }

  public AcmeStatus status(Instant now) throws IOException {
    AcmeOptions options = AcmeOptions.of(Map.of());
    Message invalid = null;
    try {
      options = options();
    } catch (InvalidInput refused) {
      invalid = refused.message();
    }
    Optional<ManagedCertificate> managed = managed();
    if (managed.isEmpty()) {
      return new AcmeStatus(
          unmanagedState(), options.account(), options.names(), null, null, 0, invalid);
    }
    RenewalSchedule schedule = managed.get().schedule();
    RenewalAttempt last = lastAttempt(managed.get());
    return new AcmeStatus(
        AcmeStatus.State.MANAGED,
        options.account(),
        options.names(),
        schedule.notAfter().getEpochSecond(),
        schedule.next(last, now).getEpochSecond(),
        last.failures(),
        invalid == null ? last.error() : invalid);
  }

  private AcmeStatus.State unmanagedState() throws IOException {
    if (!isConfigured()) {
      return AcmeStatus.State.UNCONFIGURED;
    }
    return certificateText().isEmpty() ? AcmeStatus.State.NOT_ORDERED : AcmeStatus.State.CUSTOM;
  }

  /** Refuses a plugin that is enabled on this node and cannot work with its hooks. */
  public void requireUsable(AcmePlugin plugin, DnsHooks hooks) {
    if (plugin.dns().isEmpty() || !plugin.isEnabledOn(name)) {
      return;
    }
    AcmePlugin.Dns dns = plugin.dns().get();
    if (dns.needsHook()) {
      hooks
          .problem(dns.api())
          .ifPresent(why -> {
            throw new Refused(why);
          });
    } else {
      var unused = UpdateSettings.of(dns.data());
    }
  }

  /** The hooks that this node's domains need and that cannot run. */
  public List<FileNotice> hookNotices(DnsHooks hooks) throws IOException {
    Set<FileNotice> notices = new LinkedHashSet<>();
    try {
      for (AcmeDomain domain : options().domains()) {
        PluginFile.read(tree)
            .plugin(domain.plugin())
            .dns()
            .filter(AcmePlugin.Dns::needsHook)
            .flatMap(dns -> hooks.problem(dns.api()))
            .ifPresent(why -> notices.add(new FileNotice(hooks.directory().toString(), 0, why)));
      }
    } catch (Refused | InvalidInput invalid) {
      // The health check of the certificates reports it.
    }
    return List.copyOf(notices);
  }

  /** The configured domains for which the managed certificate is not valid. */
  public List<String> missingDomains() throws IOException {
    Optional<ManagedCertificate> managed = managed();
    try {
      if (managed.isEmpty()) {
        return List.of();
      }
      Set<String> names = CertificateNames.of(managed.get().certificate());
      return options().names().stream()
          .filter(domain -> names.stream().noneMatch(domain::equalsIgnoreCase))
          .toList();
    } catch (CertificateParsingException damaged) {
      throw new IOException("cannot read the names in /etc/pve/" + certificatePath(), damaged);
    } catch (InvalidInput invalid) {
      return List.of(); // plan() reports invalid options
    }
  }
}
