package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.order.OrderRule;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;

/** Lets administrators read and edit the start order. */
public final class HaStartOrder {
  private final HaResources resources;

  /**
   * An {@link OrderRule} with comma-separated lists; {@code problem} tells why it has no effect.
   */
  public record StartOrderRow(
      String rule,
      String resources,
      String after,
      String ready,
      int timeout,
      @Nullable String comment,
      @Nullable Message problem) {}

  public HaStartOrder(HaResources resources) {
    this.resources = resources;
  }

  /**
   * @param mask hides what the caller may not see of a probe's URL
   */
  public List<StartOrderRow> list(UnaryOperator<String> mask) throws IOException {
    OrderFile file = file();
    List<StartOrderRow> rows = new ArrayList<>();
    for (OrderRule rule : file.all()) {
      Message problem =
          file.rules().contains(rule)
              ? null
              : rule.disabled() ? Message.of("start-order.disabled", "disabled") : problems(file);
      rows.add(
          new StartOrderRow(
              rule.id(),
              text(rule.resources()),
              text(rule.after()),
              mask.apply(rule.ready().text()),
              rule.timeoutSeconds(),
              rule.comment(),
              problem));
    }
    return rows;
  }

  private static Message problems(OrderFile file) {
    return Message.joined("; ", file.problems().stream().map(FileNotice::located).toList());
  }

  private static String text(Iterable<?> services) {
    List<String> names = new ArrayList<>();
    services.forEach(service -> names.add(service.toString()));
    return names.stream().collect(Collectors.joining(","));
  }

  private OrderFile file() throws IOException {
    return OrderFile.parse(resources.files().tree().read(OrderFile.PATH).orElse(""));
  }

  private void check(OrderRule rule) {
    rule.resources().forEach(resources::refuseUnmanaged);
    rule.after().forEach(resources::refuseUnmanaged);
    rule.after().forEach(sid -> HaProbes.refuseAgent("ready", rule.ready(), sid));
  }

  public void change(String id, UnaryOperator<OrderRule> change) {
    resources
        .edits()
        .order(file -> {
          OrderRule rule =
              file.all().stream()
                  .filter(other -> other.id().equals(id))
                  .findFirst()
                  .map(change)
                  .orElseThrow(() -> ObjectKind.START_ORDER.missing(id));
          check(rule);
          return file.with(rule);
        });
  }

  public void add(OrderRule rule) {
    check(rule);
    resources
        .edits()
        .order(file -> {
          if (file.all().stream().anyMatch(other -> other.id().equals(rule.id()))) {
            throw new Refused(
                Message.of(
                    "start-order.exists",
                    "start order rule '{id}' already exists: remove it first",
                    rule.id()));
          }
          return file.with(rule);
        });
  }

  public void remove(String id) {
    resources
        .edits()
        .order(file -> {
          if (!file.has(id)) {
            throw ObjectKind.START_ORDER.missing(id);
          }
          return file.without(id);
        });
  }
}
