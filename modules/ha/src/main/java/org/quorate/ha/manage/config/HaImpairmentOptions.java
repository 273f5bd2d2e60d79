package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.clusterfs.client.ClusterView;
import org.quorate.ha.files.ImpairmentLine;
import org.quorate.ha.impairment.ImpairmentOption;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.manage.live.LiveImpairments;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.tree.TextDigest;

/** Lets administrators read and edit the settings for impairments. */
public record HaImpairmentOptions(HaResources resources, ClusterView cluster) {
  /**
   * @param value the one in effect
   * @param fallback the default
   * @param recommended the value in a new cluster
   * @param choices empty unless the value is one of a few words
   */
  public record ImpairmentOptionRow(
      String key,
      String value,
      String fallback,
      String recommended,
      List<String> choices,
      Message description) {}

  /**
   * @param problems the entries that are ignored
   * @param notes why valid settings have no effect
   */
  public record ImpairmentOptionList(
      List<ImpairmentOptionRow> options,
      List<Message> problems,
      List<Message> notes,
      String digest) {}

  public ImpairmentOptionList list() throws IOException {
    ImpairmentLine line = ImpairmentLine.read(resources.files().tree());
    ImpairmentSettings settings = line.settings();
    ImpairmentSettings recommended = ImpairmentSettings.parse(ImpairmentSettings.RECOMMENDED);
    return new ImpairmentOptionList(
        Stream.of(ImpairmentOption.values())
            .map(one ->
                new ImpairmentOptionRow(
                    one.key(),
                    settings.get(one),
                    one.fallback(),
                    recommended.get(one),
                    one.words(),
                    one.description()))
            .toList(),
        settings.problems(),
        new LiveImpairments(resources.files(), cluster).limits(),
        TextDigest.of(line.text()));
  }

  /**
   * @param recommended first sets the actions of a new cluster
   * @param deleted the keys to reset; an unknown one must be in the file
   * @throws Refused for an invalid value or key; nothing has changed then
   */
  public void change(
      boolean recommended,
      Map<ImpairmentOption, String> values,
      List<String> deleted,
      Optional<String> digest) {
    values.forEach((option, value) -> {
      Optional<Message> problem = option.problem(value);
      if (problem.isPresent()) {
        throw Refused.parameter(option.key(), problem.get());
      }
      if (deleted.contains(option.key())) {
        throw Refused.parameter(
            "delete",
            Message.of("ha.set-and-delete", "cannot both set and delete '{key}'", option.key()));
      }
    });
    resources
        .edits()
        .impairments(
            digest,
            line -> {
              deleted.forEach(key -> requireKnown(key, line));
              return (recommended ? line.withRecommended() : line).with(values, deleted);
            });
  }

  private static void requireKnown(String key, ImpairmentLine line) {
    List<String> keys = Stream.of(ImpairmentOption.values()).map(ImpairmentOption::key).toList();
    if (!keys.contains(key) && !line.entries().containsKey(key)) {
      throw Refused.parameter(
          "delete",
          Message.of(
              "ha.unknown-option", "unknown option '{key}': use {keys}", Quoted.of(key), keys));
    }
  }
}
