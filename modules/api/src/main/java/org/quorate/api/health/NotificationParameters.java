package org.quorate.api.health;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.notifications.config.NotificationEditor;
import org.quorate.notifications.config.NotificationEntryType;

/** The parameters of notification targets and matchers. */
final class NotificationParameters {
  private static final Type LINE = Type.matching("[^\\p{Cntrl}]{0,2048}");

  /** Their values contain commas or spaces, so only an array makes several of them. */
  private static final Set<String> VERBATIM_LISTS =
      Set.of("header", "secret", "match-calendar", "match-field", "match-severity");

  private NotificationParameters() {}

  static Parameters of(NotificationEntryType type, boolean creating) {
    Parameters.Builder to = Parameters.builder();
    if (creating) {
      to.required("name", Type.text(64), "Name of the target or matcher");
    } else {
      to.optional("delete", Type.LIST, "Settings to remove")
          .optional(
              "digest",
              Type.text(64),
              "Reject the change if the configuration no longer has this digest");
    }
    switch (type) {
      case SENDMAIL ->
          mail(to)
              .optional(
                  "from-address",
                  LINE,
                  "Sender address (default: email_from in datacenter.cfg, else root@NODE)");
      case SMTP -> {
        add(mail(to), creating, "from-address", LINE, "Sender address");
        add(to, creating, "server", LINE, "Host name or address of the SMTP server")
            .optional(
                "mode", Type.oneOf("insecure", "starttls", "tls"), "Encryption (default: tls)")
            .optional(
                "port",
                Type.integer(1, 65_535),
                "Port (default: 465 for tls, 587 for starttls, 25 for insecure)")
            .optional("username", LINE, "User name for SMTP authentication")
            .optional("password", Type.text(1024), "Password for SMTP authentication");
      }
      case GOTIFY ->
          add(
              add(to, creating, "server", LINE, "URL of the Gotify server"),
              creating,
              "token",
              Type.text(1024),
              "Application token");
      case WEBHOOK ->
          add(
                  add(to, creating, "url", LINE, "URL; a template"),
                  creating,
                  "method",
                  Type.oneOf("post", "put", "get"),
                  "HTTP method")
              .optional(
                  "header",
                  Type.LIST,
                  "HTTP headers, each as name=NAME,value=BASE64; the values are templates")
              .optional("body", Type.text(32_768), "HTTP body in Base64; a template")
              .optional(
                  "secret",
                  Type.LIST,
                  "Secrets for the templates, each as name=NAME,value=BASE64; a name alone keeps the stored value");
      case MATCHER ->
          to.optional("target", Type.LIST, "Targets of the matching notifications")
              .optional(
                  "mode",
                  Type.oneOf("all", "any"),
                  "Whether all rules must match, or any (default: all)")
              .optional("invert-match", Type.BOOLEAN, "Select the notifications that do not match")
              .optional("match-severity", Type.LIST, "Severity rules, such as warning,error")
              .optional(
                  "match-field",
                  Type.LIST,
                  "Field rules: exact:FIELD=VALUE,VALUE or regex:FIELD=EXPRESSION")
              .optional("match-calendar", Type.LIST, "Time rules, such as 'mon-fri 9-17'");
    }
    return to.optional("comment", LINE, "Description")
        .optional("disable", Type.BOOLEAN, "Disable the target or matcher")
        .build();
  }

  private static Parameters.Builder mail(Parameters.Builder to) {
    return to.optional("mailto", Type.LIST, "Email addresses of the recipients")
        .optional("mailto-user", Type.LIST, "Users whose email addresses get the mail")
        .optional("author", LINE, "Sender name (default: Quorate)");
  }

  private static Parameters.Builder add(
      Parameters.Builder to, boolean required, String name, Type type, String description) {
    return required ? to.required(name, type, description) : to.optional(name, type, description);
  }

  /** An empty value removes its option. */
  static NotificationEditor.Change change(NotificationEntryType type, Call call) {
    Map<String, List<String>> values = new LinkedHashMap<>();
    call.all()
        .forEach((key, text) -> {
          if (!Set.of("name", "delete", "digest").contains(key)) {
            List<String> items =
                VERBATIM_LISTS.contains(key)
                    ? List.of(text.split("\0", -1))
                    : type.listKeys().contains(key) ? call.list(key) : List.of(text);
            values.put(key, items.stream().filter(item -> !item.isBlank()).toList());
          }
        });
    return new NotificationEditor.Change(values, call.list("delete"));
  }
}
