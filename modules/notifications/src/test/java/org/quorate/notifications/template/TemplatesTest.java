package org.quorate.notifications.template;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.notifications.Fixture;
import org.quorate.notifications.Notification;

/** Templates have the documented variables and helpers, and a broken one loses no notification. */
class TemplatesTest {
  private static final String PREFIX = "notification-templates/default/fencing-";
  private static final Notification EVENT =
      Fixture.event("a \"b\" & <c>", "x < y")
          .withField("job-id", "j1")
          .withData(
              Map.of(
                  "total-time",
                  3723,
                  "total-size",
                  1L << 30,
                  "guest-table",
                  List.of(List.of("ID", "Name"), List.of("100", "<b>"))));
  @TempDir Path dir;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          {{ title }}                                  | a "b" & <c>
          {{ escape title }}                           | a \\"b\\" & <c>
          {{ url-encode title }}                       | a%20%22b%22%20%26%20%3Cc%3E
          {{ severity }} {{ timestamp }}               | error 1772445600
          {{ fields.job-id }}                          | j1
          [{{ fields.no }}{{ escape fields.no }}]      | []
          {{ duration total-time }}                    | 1h 2min 3s
          {{#if fields.job-id}}yes{{else}}no{{/if}}    | yes
          [{{ title.class }}{{ title.bytes }}]         | []
          {"a":{"b":{{ json severity }}}}              | {"a":{"b":"error"}}
          {"time":{{timestamp}}}                       | {"time":1772445600}
          {"a":1{{! comment }}}                        | {"a":1}
          {"a":{{#if title}}1{{/if}}}                  | {"a":1}
          {"a":{{{ json severity }}}}                  | {"a":"error"}
          """)
  void renders(String template, String expected) throws IOException {
    Templates.requireValid("body", template);
    assertThat(
            Templates.text(template, new RenderedMessage(EVENT, EVENT.title(), "", "").variables()))
        .isEqualTo(expected);
  }

  @Test
  void overridesApplyAndOnlyHtmlIsEscaped() throws IOException {
    try (Fixture site = new Fixture(dir)) {
      site.write(PREFIX + "subject.txt.hbs", "\uFEFF{{ hostname }}:\r\n{{ title }}\r\n");
      site.write(PREFIX + "body.txt.hbs", "{{ table guest-table }}{{ human-bytes total-size }}");
      site.write(PREFIX + "body.html.hbs", "<p>{{ message }}</p>{{ table guest-table }}");
      RenderedMessage message = RenderedMessage.of(EVENT, site.tree);
      assertThat(message.title()).isEqualTo("node1: a \"b\" & <c>");
      assertThat(message.text()).startsWith("ID   Name\n100  <b>\n1").endsWith("GiB");
      assertThat(message.html()).startsWith("<p>x &lt; y</p><table>").contains("&lt;b&gt;</td>");
    }
  }

  @Test
  void aFailingOverrideFallsBackToTheBuiltInText() throws IOException {
    try (Fixture site = new Fixture(dir)) {
      site.write("other.hbs", "included");
      for (String template :
          List.of(
              "{{#if",
              "{{ nothing title }}",
              "{{> " + dir + "/other }}",
              "{{ embedded \"other\" }}",
              "{{#*inline \"a\"}}{{> a}}{{/inline}}{{> a}}",
              "{{ misspelled }}\n")) {
        for (String file : List.of("subject.txt.hbs", "body.txt.hbs", "body.html.hbs")) {
          site.write(PREFIX + file, template);
        }
        RenderedMessage message = RenderedMessage.of(EVENT, site.tree);
        assertThat(List.of(message.title(), message.text()))
            .as(template)
            .containsExactly(EVENT.title(), "x < y");
        assertThat(message.html()).contains("x &lt; y");
      }
    }
  }
}
