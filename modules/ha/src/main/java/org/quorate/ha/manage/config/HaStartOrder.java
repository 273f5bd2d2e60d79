package org.quorate.ha.manage.config;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.order.OrderRule;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.config.FileNotice;

/** Lets administrators read and edit the start order. */
public final class HaStartOrder {
  private final HaResources resources;

  public HaStartOrder(HaResources resources) {
    this.resources = resources;
  }

  /**
   * @param mask hides what the caller may not see of a probe's URL
   */
  public List<Map<String, Object>> list(UnaryOperator<String> mask) throws IOException {
    OrderFile file = file();
    List<Map<String, Object>> rows = new ArrayList<>();
    for (OrderRule rule : file.all()) {
      Map<String, Object> row = new LinkedHashMap<>();
      row.put("rule", rule.id());
      row.put("resources", text(rule.resources()));
      row.put("after", text(rule.after()));
      row.put("ready", mask.apply(rule.ready().text()));
      row.put("timeout", rule.timeoutSeconds());
      if (rule.comment() != null) {
        row.put("comment", rule.comment());
      }
      if (!file.rules().contains(rule)) {
        row.put("problem", rule.disabled() ? "disabled" : problems(file));
      }
      rows.add(row);
    }
    return rows;
  }

  private static String problems(OrderFile file) {
    return file.problems().stream().map(FileNotice::toString).collect(Collectors.joining("; "));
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
        .order(
            file -> {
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
        .order(
            file -> {
              if (file.all().stream().anyMatch(other -> other.id().equals(rule.id()))) {
                throw new Refused(
                    "start order rule '" + rule.id() + "' already exists: remove it first");
              }
              return file.with(rule);
            });
  }

  public void remove(String id) {
    resources
        .edits()
        .order(
            file -> {
              if (!file.has(id)) {
                throw ObjectKind.START_ORDER.missing(id);
              }
              return file.without(id);
            });
  }
}
