package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.ConditionalExpressionTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.ParenthesizedTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.lang.model.element.Modifier;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** The product's calls of {@code Message.of} form a catalogue, which the translations follow. */
class MessageCodesTest {
  private static final Path FRENCH = Documents.ROOT.resolve("modules/web/src/ui/messages-fr");
  private static final Pattern FIELD = Pattern.compile("\\{(\\w+)(?:\\|[^|{}]*\\|[^|{}]*)?}");

  /** Not a unit, a path, an option or an identifier. */
  private static final Pattern WORD =
      Pattern.compile("(?<![^\\s(])[A-Za-z][a-z]{2,}[.,:;)]?(?!\\S)");

  private static final Pattern CODE = Pattern.compile("[a-z0-9-]+(\\.[a-z0-9-]+)+");

  @Test
  void theConsoleLoadsEveryFileOfTranslations() throws IOException {
    String index = Files.readString(FRENCH.resolve("index.ts"));
    try (var files = Files.newDirectoryStream(FRENCH, "*.json")) {
      for (Path file : files) {
        assertThat(index).contains("'./" + file.getFileName() + "'");
      }
    }
  }

  @Test
  void messagesAndTranslationsAgree() throws IOException {
    Catalogue catalogue = new Catalogue();
    catalogue.read(
        Documents.SOURCES.files().entrySet().stream()
            .filter(file -> file.getKey().toString().matches("modules/.*/src/main/.*"))
            .map(Map.Entry::getValue)
            .filter(source -> source.contains("Message."))
            .toList());
    try (DirectoryStream<Path> files = Files.newDirectoryStream(FRENCH, "*.json")) {
      for (Path file : files) {
        JsonMapper.shared()
            .readTree(file)
            .forEachEntry((code, text) -> catalogue.translate(code, text.asString()));
      }
    }
    assertThat(catalogue.translated).contains("parameter.verification-failed");
    catalogue.requireTranslations();
    assertThat(catalogue.flaws).isEmpty();
  }

  @Test
  void eachFlawIsFound() throws IOException {
    Catalogue catalogue = new Catalogue();
    catalogue.read(
        List.of(
            """
            class A { static final String WHY = "unknown"; Object[] all = {
              Message.of("a.right", "{n} " + "{n|guest|guests}", max(1, 2)),
              Message.of("a.right", "other"),
              Message.of("a.computed", "x" + y),
              Message.of("a.count", "{x} {y}", Message.of("Code", "")),
              Message.of("a.brace", "{x|s}"),
              Message.verbatim(ok ? WHY : "%s is down".formatted(node)),
              Message.verbatim(row.get("last error") + ": " + n + " MiB"),
            }; }
            """));
    catalogue.translate("a.gone", "");
    catalogue.translate("a.right", "{m}");
    catalogue.translate("a.right", "{n}");
    catalogue.requireTranslations();
    assertThat(catalogue.flaws)
        .containsExactly(
            "a.right: two templates",
            "\"a.computed\": code and template must be literals",
            "a.count: wrong number of arguments",
            "Code: malformed code",
            "a.brace: malformed field",
            "unknown: English without a code",
            "%s is down: English without a code",
            "a.gone: translation without a message",
            "a.right: unknown argument in the translation",
            "a.right: two translations",
            "Code: no translation",
            "a.brace: no translation",
            "a.count: no translation");
  }

  private static final class Catalogue extends TreeScanner<@Nullable Void, @Nullable Void> {
    private final Map<String, String> templates = new HashMap<>();
    private final Set<String> translated = new HashSet<>();
    private final List<String> flaws = new ArrayList<>();

    /** The static fields of the file that is being read. */
    private final Map<String, ExpressionTree> constants = new HashMap<>();

    /** Only parses. The parser joins concatenated literals. */
    void read(List<String> sources) throws IOException {
      List<JavaFileObject> files =
          sources.stream()
              .map(text -> SimpleJavaFileObject.forSource(URI.create("Source.java"), text))
              .toList();
      JavacTask task =
          (JavacTask)
              ToolProvider.getSystemJavaCompiler()
                  .getTask(null, null, null, List.of("-proc:none"), null, files);
      for (var file : task.parse()) {
        constants.clear();
        scan(file, null);
      }
    }

    @Override
    public @Nullable Void visitVariable(VariableTree field, @Nullable Void unused) {
      if (field.getModifiers().getFlags().contains(Modifier.STATIC)) {
        constants.put(field.getName().toString(), field.getInitializer());
      }
      return super.visitVariable(field, null);
    }

    @Override
    public @Nullable Void visitMethodInvocation(MethodInvocationTree call, @Nullable Void unused) {
      if (call.getMethodSelect().toString().matches("(org\\.quorate\\.model\\.)?Message\\.of")) {
        add(call.getArguments());
      }
      if (call.getMethodSelect().toString().endsWith("Message.verbatim")) {
        refuseWords(call.getArguments().getFirst());
      }
      return super.visitMethodInvocation(call, null);
    }

    /** Follows the literals that become part of the text, and not those that are keys. */
    private void refuseWords(@Nullable ExpressionTree text) {
      switch (text) {
        case LiteralTree literal when literal.getValue() instanceof String words ->
            require(!WORD.matcher(words).find(), words, "English without a code");
        case IdentifierTree name -> refuseWords(constants.get(name.toString()));
        case ParenthesizedTree inner -> refuseWords(inner.getExpression());
        case BinaryTree sum -> {
          refuseWords(sum.getLeftOperand());
          refuseWords(sum.getRightOperand());
        }
        case ConditionalExpressionTree choice -> {
          refuseWords(choice.getTrueExpression());
          refuseWords(choice.getFalseExpression());
        }
        case MethodInvocationTree call
            when call.getMethodSelect() instanceof MemberSelectTree method
                && method
                    .getIdentifier()
                    .toString()
                    .matches("format(ted)?|orElse|requireNonNullElse") -> {
          refuseWords(method.getExpression());
          call.getArguments().forEach(this::refuseWords);
        }
        case null, default -> {}
      }
    }

    void requireTranslations() {
      templates.keySet().stream()
          .sorted()
          .forEach(code -> require(translated.contains(code), code, "no translation"));
    }

    private void add(List<? extends ExpressionTree> arguments) {
      if (arguments.get(0) instanceof LiteralTree first
          && first.getValue() instanceof String code
          && arguments.get(1) instanceof LiteralTree second
          && second.getValue() instanceof String template) {
        require(CODE.matcher(code).matches(), code, "malformed code");
        require(
            templates.computeIfAbsent(code, _ -> template).equals(template), code, "two templates");
        require(
            names(code, template).size() == arguments.size() - 2,
            code,
            "wrong number of arguments");
      } else {
        flaws.add(arguments.getFirst() + ": code and template must be literals");
      }
    }

    void translate(String code, String text) {
      require(translated.add(code), code, "two translations");
      require(templates.containsKey(code), code, "translation without a message");
      require(
          names(code, templates.getOrDefault(code, text)).containsAll(names(code, text)),
          code,
          "unknown argument in the translation");
    }

    private Set<String> names(String code, String template) {
      require(!FIELD.matcher(template).replaceAll("").contains("{"), code, "malformed field");
      return FIELD
          .matcher(template)
          .results()
          .map(field -> field.group(1))
          .collect(Collectors.toSet());
    }

    private void require(boolean holds, String code, String flaw) {
      if (!holds) {
        flaws.add(code + ": " + flaw);
      }
    }
  }
}
