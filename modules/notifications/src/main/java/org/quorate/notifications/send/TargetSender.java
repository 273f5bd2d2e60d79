package org.quorate.notifications.send;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.quorate.linux.tls.HostTrust;
import org.quorate.linux.tls.HttpProxy;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.config.GuestSummary;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import org.quorate.notifications.config.MailAddress;
import org.quorate.notifications.config.NotificationConfig;
import org.quorate.notifications.config.NotificationEntryType;
import org.quorate.notifications.template.RenderedMessage;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends one notification to one target, once. */
public final class TargetSender {
  private static final Logger LOG = LoggerFactory.getLogger(TargetSender.class);

  public static final Path SENDMAIL = Path.of("/usr/sbin/sendmail");

  /** The name of the target that stands for the {@code mailto} of a backup. */
  public static final String DIRECT_MAIL = "(mailto)";

  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Message NO_ADDRESS =
      Message.of(
          "notification.send.no-address",
          "none of its users has an email address: set one with 'pveum user modify USER --email ADDRESS'");
  private static final String AUTHOR = "Quorate";

  /** Finds the email addresses of users. */
  @FunctionalInterface
  public interface UserAddresses {
    /** Empty if there is no such user, or the user has no address. */
    Optional<String> of(String user);
  }

  private final NodeName node;
  private final Tree tree;
  private final Path sendmail;
  private final UserAddresses users;
  private final MailSender mail;
  private final HttpSender http;

  public TargetSender(NodeName node, Tree tree, UserAddresses users, Path sendmail) {
    this(node, tree, users, sendmail, TIMEOUT, HostTrust.USUAL);
  }

  TargetSender(
      NodeName node,
      Tree tree,
      UserAddresses users,
      Path sendmail,
      Duration timeout,
      Path authorities) {
    this.node = node;
    this.tree = tree;
    this.sendmail = sendmail;
    this.users = users;
    this.mail = new MailSender(node, sendmail, timeout, authorities);
    this.http = new HttpSender(timeout, authorities);
  }

  /** The targets of a notification under the current configuration. */
  public List<Section> targets(Notification notification) throws IOException {
    if (notification.mailto().isEmpty()) {
      NotificationConfig config = NotificationConfig.read(tree);
      return config.route(notification, ZoneId.systemDefault()).stream()
          .filter(target -> isConfigured(config, target))
          .toList();
    }
    List<String> recipients =
        notification.mailto().get().stream().map(name -> users.of(name).orElse(name)).toList();
    return recipients.isEmpty()
        ? List.of()
        : List.of(
            Section.of(NotificationEntryType.SENDMAIL.word(), DIRECT_MAIL)
                .withAll("mailto", recipients));
  }

  /** The names of the targets that can get notifications. */
  public List<String> targetsInUse() throws IOException {
    NotificationConfig config = NotificationConfig.read(tree);
    return config.targetsInUse().stream()
        .filter(target -> isConfigured(config, target))
        .map(Section::id)
        .toList();
  }

  /**
   * Whether an error of this type can be routed to a target that has what it needs to deliver it.
   */
  public boolean canAlert(EventType type) throws IOException {
    return NotificationConfig.read(tree).possibleRoutes(type, Severity.ERROR).stream()
        .anyMatch(target -> whyUnusable(target).isEmpty());
  }

  /** Why a target can reach nobody from this node. It quotes none of the target's settings. */
  public Optional<Message> whyUnusable(Section target) {
    if (NotificationConfig.error(target).isPresent()) {
      return Optional.of(Message.of("notification.target.invalid", "its configuration is invalid"));
    }
    NotificationEntryType type = NotificationEntryType.of(target).orElseThrow();
    if ((type == NotificationEntryType.SENDMAIL || type == NotificationEntryType.SMTP)
        && recipients(target).isEmpty()) {
      return Optional.of(
          Message.of("notification.target.no-address", "none of its users has an email address"));
    }
    return type == NotificationEntryType.SENDMAIL && !hasSendmail()
        ? Optional.of(
            Message.of(
                "notification.target.no-sendmail", "node {node} has no mail transfer agent", node))
        : Optional.empty();
  }

  /** Whether this node has a mail transfer agent. */
  public boolean hasSendmail() {
    return Files.isExecutable(sendmail);
  }

  /** The built-in target is idle, not failing, until root@pam has an email address. */
  private boolean isConfigured(NotificationConfig config, Section target) {
    return !config.origin(target).equals("builtin") || !recipients(target).isEmpty();
  }

  /**
   * @throws IOException if the target may not have received it; the message contains no secret
   */
  public void send(Section target, Notification notification)
      throws IOException, InterruptedException {
    Optional<Message> error = NotificationConfig.error(target);
    if (error.isPresent()) {
      throw new ExplainedIOException(
          Message.of(
              "notification.send.invalid", "its configuration is invalid: {cause}", error.get()));
    }
    RenderedMessage message = RenderedMessage.of(notification, tree);
    try {
      String datacenter = tree.read("datacenter.cfg").orElse("");
      Section secrets =
          SectionConfig.parse(tree.read(NotificationConfig.PRIVATE_FILE).orElse(""))
              .section(target.id())
              .orElse(Section.of(target.type(), target.id()));
      switch (NotificationEntryType.of(target).orElseThrow()) {
        case SENDMAIL -> mail.bySendmail(envelope(target, datacenter), message);
        case SMTP ->
            mail.bySmtp(
                target,
                secrets.get("password").map(Secret::of),
                envelope(target, datacenter),
                message);
        case GOTIFY ->
            http.toGotify(
                target,
                secrets
                    .get("token")
                    .map(Secret::of)
                    .orElseThrow(() ->
                        new ExplainedIOException(
                            Message.of("notification.send.no-token", "it has no token"))),
                HttpProxy.of(datacenter),
                message);
        case WEBHOOK ->
            http.toWebhook(target, secrets.all("secret"), HttpProxy.of(datacenter), message);
        case MATCHER -> throw new IOException("it is a matcher");
      }
    } catch (InvalidInput invalid) {
      throw new ExplainedIOException(ErrorText.message(invalid), invalid);
    }
  }

  private List<String> recipients(Section target) {
    return Stream.concat(
            target.all("mailto").stream(),
            target.all("mailto-user").stream().flatMap(user -> address(user).stream()))
        .distinct()
        .toList();
  }

  /** One user's invalid address must not keep the mail from the other recipients. */
  private Optional<String> address(String user) {
    try {
      return users.of(user).map(address -> MailAddress.parse(address).getAddress());
    } catch (InvalidInput invalid) {
      LOG.warn("user '{}' gets no notifications: {}", user, ErrorText.describe(invalid));
      return Optional.empty();
    }
  }

  private MailSender.Envelope envelope(Section target, String datacenter) throws IOException {
    List<String> recipients = recipients(target);
    if (recipients.isEmpty()) {
      throw new ExplainedIOException(NO_ADDRESS);
    }
    String from =
        target
            .get("from-address")
            .orElseGet(() ->
                GuestSummary.parse(datacenter)
                    .get("email_from", "root@" + node)
                    .replace("$hostname", node.value()));
    return new MailSender.Envelope(target.get("author").orElse(AUTHOR), from, recipients);
  }

  /**
   * Sends a test message now, also to a disabled target.
   *
   * @throws Refused if it fails
   */
  public void test(String name, Instant now) throws IOException, InterruptedException {
    Section target =
        NotificationConfig.read(tree)
            .target(name)
            .orElseThrow(() ->
                new Refused(
                    Refused.Reason.NOT_FOUND,
                    Message.of(
                        "notification.target.missing",
                        "target '{name}' does not exist",
                        Quoted.of(name))));
    try {
      send(
          target,
          Notification.of(
                  UUID.randomUUID().toString(),
                  now,
                  Severity.INFO,
                  EventType.TEST,
                  node,
                  "Test notification",
                  "This is a test of the notification target '%s', sent by node %s.\n"
                      .formatted(name, node))
              .withData(Map.of("target", name)));
    } catch (IOException failed) {
      throw new Refused(
          Message.of(
              "notification.test-failed",
              "cannot send to target '{name}': {cause}",
              name,
              ErrorText.message(failed)));
    }
  }
}
