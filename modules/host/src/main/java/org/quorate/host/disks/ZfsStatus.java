package org.quorate.host.disks;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Parses the output of {@code zpool status} into a tree. */
public final class ZfsStatus {
  private static final Set<String> TOLD = Set.of("state", "status", "action", "scan", "errors");
  private static final int COUNTERS = 5;

  private ZfsStatus() {}

  /** One of its devices, at its depth. */
  private record Step(int indent, List<Object> children) {}

  /** The pool's status fields, with its vdevs as {@code children}. */
  static Map<String, Object> parse(String name, String text) {
    Map<String, Object> status = new LinkedHashMap<>();
    status.put("name", name);
    status.put("leaf", 0);
    List<Object> top = new ArrayList<>();
    status.put("children", top);
    Deque<Step> open = new ArrayDeque<>(List.of(new Step(-1, top)));
    String key = "";
    for (String line : text.lines().toList()) {
      if (line.matches(" *[a-z]+:( .*)?")) {
        key = line.strip().replaceFirst(":.*", "");
        String value = line.replaceFirst("^ *[a-z]+: ?", "").strip();
        if (TOLD.contains(key)) {
          status.put(key, value);
        }
      } else if (key.equals("config")) {
        device(line, open);
      } else if (TOLD.contains(key) && !line.isBlank()) {
        status.merge(key, line.strip(), (before, more) -> before + " " + more);
      }
    }
    status.putIfAbsent("state", "UNKNOWN");
    status.putIfAbsent("errors", "");
    return status;
  }

  private static void device(String line, Deque<Step> open) {
    String body = line.replaceFirst("^\t", "");
    String[] words = body.strip().split("\\s+", COUNTERS + 1);
    if (body.isBlank() || words[0].equals("NAME")) {
      return;
    }
    int indent = body.length() - body.stripLeading().length();
    while (open.element().indent() >= indent) {
      open.pop();
    }
    List<Object> children = new ArrayList<>();
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("name", words[0]);
    String[] keys = {"name", "state", "read", "write", "cksum", "msg"};
    for (int i = 1; i < words.length; i++) {
      row.put(keys[i], words[i].matches("[0-9]{1,18}") ? Long.valueOf(words[i]) : words[i]);
    }
    row.put("leaf", words[0].startsWith("/") ? 1 : 0);
    row.put("children", children);
    open.element().children().add(row);
    open.push(new Step(indent, children));
  }

  /** The devices that it is made of. */
  static List<String> devices(String text) {
    return text.lines()
        .map(line -> line.strip().split("\\s+", 2)[0])
        .filter(word -> word.startsWith("/dev/"))
        .toList();
  }
}
