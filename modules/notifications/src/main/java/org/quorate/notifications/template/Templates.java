package org.quorate.notifications.template;

import com.github.jknack.handlebars.Context;
import com.github.jknack.handlebars.EscapingStrategy;
import com.github.jknack.handlebars.Handlebars;
import com.github.jknack.handlebars.HandlebarsException;
import com.github.jknack.handlebars.Helper;
import com.github.jknack.handlebars.context.MapValueResolver;
import com.github.jknack.handlebars.io.AbstractTemplateLoader;
import com.github.jknack.handlebars.io.TemplateSource;
import java.io.IOException;
import java.io.Writer;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/** Renders Handlebars templates. They can read their variables and nothing else. */
public final class Templates {
  private static final int OUTPUT_MAX = 1 << 20;

  /** The library's own helpers that read files, run scripts or write to the log. */
  private static final List<String> REMOVED =
      List.of("block", "embedded", "i18n", "i18nJs", "log", "partial", "precompile");

  private static final Pattern TAG_BEFORE_BRACE =
      Pattern.compile("(?<![{\\\\])(?:\\{{3}[^{}]*}{3}|\\{{2}[^{}]*}{2})(?=})");

  private static final Handlebars TEXT = engine(false);
  private static final Handlebars HTML = engine(true);

  private Templates() {}

  private static Handlebars engine(boolean html) {
    Handlebars engine =
        new Handlebars(new NoFiles()).with(html ? Templates::escapeHtml : EscapingStrategy.NOOP);
    Helper<Object> unavailable =
        (_, options) -> {
          throw new IOException("helper '" + options.helperName + "' is not available");
        };
    REMOVED.forEach(name -> engine.registerHelper(name, unavailable));
    engine.<Object>registerHelper("url-encode", (value, _) -> TemplateHelpers.urlEncode(value));
    engine.<Object>registerHelper("escape", (value, _) -> TemplateHelpers.escape(value));
    engine.<Object>registerHelper("json", (value, _) -> TemplateHelpers.json(value));
    engine.<Object>registerHelper("duration", (value, _) -> TemplateHelpers.duration(value));
    engine.<Object>registerHelper("human-bytes", (value, _) -> TemplateHelpers.bytes(value));
    engine.<Object>registerHelper(
        "timestamp",
        (value, options) ->
            // Without an argument, the name means the variable.
            value instanceof Number
                ? TemplateHelpers.time(value)
                : options.context.get("timestamp"));
    engine.<Object>registerHelper(
        "table",
        (value, _) ->
            html
                ? new Handlebars.SafeString(TemplateHelpers.htmlTable(value))
                : TemplateHelpers.textTable(value));
    return engine;
  }

  private static CharSequence escapeHtml(CharSequence text) {
    return text instanceof Handlebars.SafeString ? text : TemplateHelpers.html(text.toString());
  }

  /**
   * Checks a template's syntax.
   *
   * @param what names the template in the message, which does not repeat its text
   * @throws InvalidInput if it is invalid
   */
  public static void requireValid(String what, String template) {
    try {
      var compiled = TEXT.compileInline(separateBraces(template));
    } catch (IOException | RuntimeException | StackOverflowError invalid) {
      throw new InvalidInput(
          Message.of("notification.template.invalid", "the template of '{option}' is invalid", what)
              .then(" ", where(invalid)));
    }
  }

  /**
   * Renders a template without escaping its variables.
   *
   * @throws IOException if the template fails; the message shows neither it nor a variable
   */
  public static String text(String template, Map<String, Object> variables) throws IOException {
    return render(TEXT, template, variables);
  }

  /** As {@link #text}, with the variables escaped for HTML. */
  public static String html(String template, Map<String, Object> variables) throws IOException {
    return render(HTML, template, variables);
  }

  private static String render(Handlebars engine, String template, Map<String, Object> variables)
      throws IOException {
    LimitedWriter out = new LimitedWriter();
    try {
      engine
          .compileInline(separateBraces(template))
          .apply(Context.newBuilder(variables).resolver(MapValueResolver.INSTANCE).build(), out);
      return out.text.toString();
    } catch (IOException | RuntimeException | StackOverflowError failed) {
      throw new ExplainedIOException(
          Message.of("notification.template.failed", "cannot render the template")
              .then(" ", where(failed)));
    }
  }

  /** The library would take the brace that closes a JSON object as part of the preceding tag. */
  private static String separateBraces(String template) {
    return TAG_BEFORE_BRACE.matcher(template).replaceAll("$0{{!-- --}}");
  }

  private static Message where(Throwable failure) {
    return failure instanceof HandlebarsException known && known.getError() != null
        ? Message.of(
            "notification.template.position",
            "at line {line}, column {column}",
            known.getError().line,
            known.getError().column)
        : Message.EMPTY;
  }

  private static final class NoFiles extends AbstractTemplateLoader {
    @Override
    public TemplateSource sourceAt(String location) throws IOException {
      throw new IOException("templates cannot include files");
    }
  }

  private static final class LimitedWriter extends Writer {
    private final StringBuilder text = new StringBuilder();

    @Override
    public void write(char[] characters, int offset, int length) throws IOException {
      if (text.length() + length > OUTPUT_MAX) {
        throw new IOException("the output exceeds 1 MiB");
      }
      text.append(characters, offset, length);
    }

    @Override
    public void flush() {
      // Nothing is buffered.
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }
}
