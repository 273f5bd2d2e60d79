package org.quorate.notifications.template;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A notification's texts, after the administrator's templates were applied.
 *
 * @param title one line
 * @param html only mail has this part
 */
public record RenderedMessage(Notification notification, String title, String text, String html) {
  private static final Logger LOG = LoggerFactory.getLogger(RenderedMessage.class);
  private static final String DIRECTORY = "notification-templates/default/";

  /** A template that is missing, fails or yields no text is replaced by the built-in text. */
  public static RenderedMessage of(Notification notification, Tree tree) {
    Map<String, Object> variables =
        variables(notification, notification.title(), notification.text());
    String prefix = DIRECTORY + notification.type();
    String title =
        custom(tree, prefix + "-subject.txt.hbs", variables).orElse(notification.title());
    String text = custom(tree, prefix + "-body.txt.hbs", variables).orElse(notification.text());
    String html =
        custom(tree, prefix + "-body.html.hbs", variables)
            .orElseGet(() ->
                "<html><body><pre style=\"white-space: pre-wrap\">"
                    + TemplateHelpers.html(text)
                    + "</pre></body></html>");
    return new RenderedMessage(
        notification, title.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]+", " ").strip(), text, html);
  }

  private static Optional<String> custom(Tree tree, String path, Map<String, Object> variables) {
    try {
      Optional<String> template = tree.read(path).filter(text -> !text.isBlank());
      if (template.isEmpty()) {
        return template;
      }
      return Optional.of(
              path.endsWith(".html.hbs")
                  ? Templates.html(template.get(), variables)
                  : Templates.text(template.get(), variables))
          .filter(text -> !text.isBlank());
    } catch (IOException | InvalidInput failed) {
      LOG.warn(
          "using the built-in text instead of /etc/pve/{}: {}", path, ErrorText.describe(failed));
      return Optional.empty();
    }
  }

  /**
   * The message with about this many characters of its text and of each further variable, and a
   * last line that says where the rest is. A message that would get no shorter is unchanged.
   */
  public RenderedMessage shortened(int length) {
    String rest =
        notification.type().equals(EventType.VZDUMP.word())
            ? "the task log on " + notification.fields().get(Notification.HOSTNAME)
            : "the web console";
    String ending = "\n[shortened: see " + rest + "]";
    Map<String, Object> data = new HashMap<>(notification.data());
    data.replaceAll((name, value) ->
        switch (value) {
          case String more when !name.equals(Notification.CORRELATION_ID) ->
              cut(more, length, ending);
          case List<?> rows ->
              rows.subList(
                  0,
                  (int)
                      Math.min(
                          rows.size(), (long) rows.size() * length / rows.toString().length()));
          default -> value;
        });
    return new RenderedMessage(notification.withData(data), title, cut(text, length, ending), html);
  }

  private static String cut(String text, int length, String ending) {
    if (text.length() <= length + ending.length()) {
      return text;
    }
    int lineEnd = text.lastIndexOf('\n', length);
    int end = lineEnd > length / 2 ? lineEnd : length;
    return text.substring(
            0, end > 0 && Character.isHighSurrogate(text.charAt(end - 1)) ? end - 1 : end)
        + ending;
  }

  /** The variables of a webhook's templates, without its secrets. */
  public Map<String, Object> variables() {
    return variables(notification, title, text);
  }

  private static Map<String, Object> variables(
      Notification notification, String title, String text) {
    Map<String, Object> variables = new HashMap<>(notification.data());
    variables.put("id", notification.id());
    variables.put(Notification.CORRELATION_ID, notification.correlationId());
    variables.put(Notification.SEQUENCE, notification.sequence());
    variables.put("title", title);
    variables.put("message", text);
    variables.put("severity", notification.severity().word());
    variables.put("timestamp", notification.time());
    variables.put("fields", new TreeMap<>(notification.fields()));
    variables.put("hostname", notification.fields().getOrDefault(Notification.HOSTNAME, ""));
    return variables;
  }
}
