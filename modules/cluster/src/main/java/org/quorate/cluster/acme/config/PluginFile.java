package org.quorate.cluster.acme.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.Section;
import org.quorate.model.config.SectionConfig;
import org.quorate.tree.TextDigest;
import org.quorate.tree.Tree;

/** The content of plugins.cfg, with the implicit plugin {@code standalone}. */
public final class PluginFile {
  public static final String PATH = "priv/acme/plugins.cfg";
  private static final List<String> COMMON_OPTIONS = List.of("nodes", "disable");
  private static final List<String> DNS_OPTIONS =
      List.of("api", "data", AcmePlugin.DELAY, "nodes", "disable");

  private final SectionConfig config;

  public PluginFile(SectionConfig config) {
    this.config = config;
  }

  public static PluginFile read(Tree tree) throws IOException {
    return new PluginFile(SectionConfig.parse(tree.read(PATH).orElse("")));
  }

  static List<String> optionsOf(Section section) {
    return section.type().equals(AcmePlugin.DNS) ? DNS_OPTIONS : COMMON_OPTIONS;
  }

  private static boolean isPlugin(Section section) {
    return List.of(AcmePlugin.DNS, AcmePlugin.STANDALONE).contains(section.type());
  }

  private List<Section> sections() {
    SectionConfig all =
        config.section(AcmePlugin.STANDALONE).isPresent()
            ? config
            : config.with(Section.of(AcmePlugin.STANDALONE, AcmePlugin.STANDALONE));
    return all.sections().stream().filter(PluginFile::isPlugin).toList();
  }

  Section section(String id) {
    return sections().stream()
        .filter(section -> section.id().equals(id))
        .findFirst()
        .orElseThrow(() -> ObjectKind.ACME_PLUGIN.missing(id));
  }

  /** Throws {@link Refused} if the plugin is missing or invalid. */
  public AcmePlugin plugin(String id) {
    try {
      return AcmePlugin.of(section(id));
    } catch (InvalidInput invalid) {
      throw new Refused(
          Message.of(
              "acme.plugin-invalid",
              "ACME plugin '{id}' cannot be used: {cause}",
              Quoted.of(id),
              invalid.message()),
          invalid);
    }
  }

  public List<AcmePluginRow> rows(boolean withSecrets) {
    String digest = TextDigest.of(config.text());
    return sections().stream()
        .map(section -> AcmePluginRow.of(section, digest, withSecrets))
        .toList();
  }

  public AcmePluginRow row(String id, boolean withSecrets) {
    return AcmePluginRow.of(section(id), TextDigest.of(config.text()), withSecrets);
  }

  /** The lines and plugins that have no effect. */
  public List<FileNotice> notices() {
    List<FileNotice> notices = new ArrayList<>();
    config.problems().forEach(problem -> notices.add(problem.unquoted().in(PATH)));
    config.sections().stream()
        .filter(section -> !isPlugin(section))
        .forEach(section ->
            notices.add(
                section.notice(
                    PATH,
                    Message.of(
                        "acme.plugin-type",
                        "this section has no effect: use the type dns or standalone"))));
    for (Section section : sections()) {
      notices.addAll(KnownOptions.of(optionsOf(section)).discreetNotices(PATH, section));
      try {
        var unused = plugin(section.id());
      } catch (Refused invalid) {
        notices.add(section.notice(PATH, invalid.message()));
      }
    }
    return notices;
  }
}
