package org.quorate.cluster.options;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorate.cluster.acme.config.AcmeOptions;
import org.quorate.linux.tls.HttpProxy;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.OptionLines;
import org.quorate.model.io.ErrorText;

/** The options of datacenter.cfg and of a node's file, and which of them have no effect. */
public final class OptionNotices {
  public static final KnownOptions DATACENTER =
      KnownOptions.of("description email_from http_proxy location registered-tags")
          .numbers("max_workers")
          .properties("bwlimit", "default", "clone", "migration", "move", "restore")
          .properties(
              "crs",
              "ha",
              "ha-rebalance-on-start",
              "ha-auto-rebalance",
              "ha-auto-rebalance-hold-duration",
              "ha-auto-rebalance-margin",
              "ha-auto-rebalance-method",
              "ha-auto-rebalance-threshold")
          .checked("ha", OptionNotices::shutdownPolicy)
          .properties("migration", "type", "network")
          .properties("next-id", "lower", "upper")
          .properties("replication", "type", "network")
          .checked(TagPolicy.ACCESS, OptionNotices::tagAccess)
          .properties("webauthn", "id", "rp", "origin", "allow-subdomains")
          .withoutEffect(
              "consent-text",
              Message.of(
                  "option-notice.consent-text", "the web console shows no text before the login"))
          .withoutEffect(
              "console",
              Message.of("option-notice.console", "the web console has its own viewers"),
              "html5",
              "xtermjs")
          .withoutEffect(
              "fencing",
              Message.of(
                  "option-notice.fencing",
                  "the devices in ha/fence.cfg are used, and else the watchdog"),
              "watchdog",
              "both")
          .withoutEffect(
              "keyboard",
              Message.of("option-notice.keyboard", "set 'keyboard' in the VMs that need it"),
              "en-us")
          .withoutEffect(
              "language",
              Message.of("option-notice.language", "the web console uses the browser's language"),
              "en")
          .withoutEffect(
              "mac_prefix",
              Message.of("option-notice.mac-prefix", "new MAC addresses begin with BC:24:11"),
              "BC:24:11")
          .withoutEffect(
              "migration_unsecure",
              Message.of("option-notice.migration-unsecure", "use 'migration: type=insecure'"),
              "0")
          .withoutEffect(
              "notify", Message.of("option-notice.notify", "use the matchers of notifications.cfg"))
          .withoutEffect(
              "tag-style",
              Message.of("option-notice.tag-style", "the web console has one style for tags"))
          .withoutEffect("u2f", Message.of("option-notice.u2f", "use WebAuthn"));

  public static final KnownOptions NODE =
      KnownOptions.of("description location")
          .numbers("ballooning-target startall-onboot-delay")
          .properties("wakeonlan", "mac", "bind-interface", "broadcast-address")
          .checked(
              "acme",
              value ->
                  AcmeOptions.problem("acme", value)
                      .map(_ -> invalidAcme("account=NAME,domains=DOMAIN;DOMAIN")))
          .checked(
              IntStream.range(0, 10)
                  .mapToObj(number -> "acmedomain" + number)
                  .collect(Collectors.joining(" ")),
              value ->
                  AcmeOptions.problem("acmedomain0", value)
                      .map(_ -> invalidAcme("DOMAIN,plugin=ID,alias=DOMAIN")));

  private OptionNotices() {}

  private static Message invalidAcme(String syntax) {
    return Message.of("option-notice.acme-syntax", "has an invalid value: use {syntax}", syntax);
  }

  private static Optional<Message> tagAccess(String value) {
    return TagPolicy.of(value, List.of()).hasValidMode()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "option-notice.tag-access",
                "has an invalid value, which allows no tag: use user-allow=free, existing, list or none"));
  }

  private static Optional<Message> shutdownPolicy(String value) {
    return value.matches("(shutdown_policy\\s*=\\s*)?(conditional|failover|freeze|migrate),?")
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "option-notice.shutdown-policy",
                "has an invalid value: use shutdown_policy=conditional, failover, freeze or migrate"));
  }

  /** The notices about the text of datacenter.cfg. */
  public static List<FileNotice> ofDatacenter(String text) {
    List<FileNotice> notices =
        new ArrayList<>(OptionLines.notices(OptionStore.DATACENTER, text, DATACENTER));
    try {
      var valid = HttpProxy.of(text);
    } catch (InvalidInput invalid) {
      notices.add(new FileNotice(OptionStore.DATACENTER, 0, ErrorText.message(invalid)));
    }
    return notices;
  }
}
