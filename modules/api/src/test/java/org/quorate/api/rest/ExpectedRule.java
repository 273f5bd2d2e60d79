package org.quorate.api.rest;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;

/**
 * A permission check in the notation of Proxmox VE's API reference (pveum(1), "What permission do I
 * need?"), evaluated without any of the product's code. The user that a call names is in the group
 * {@code staff} and the realm {@code pve}, and is never the caller.
 */
record ExpectedRule(Object check) {
  /** Reads {@code [perm,/vms/{vmid},[VM.Audit]]}, or one of all, world, root and nodes. */
  static ExpectedRule parse(String text) {
    Iterator<String> words =
        Arrays.stream(text.splitWithDelimiters("[\\[\\],]", 0))
            .map(String::strip)
            .filter(word -> !word.isEmpty() && !word.equals(","))
            .iterator();
    return new ExpectedRule(item(words.next(), words));
  }

  private static Object item(String first, Iterator<String> words) {
    if (!first.equals("[")) {
      return first;
    }
    List<Object> list = new ArrayList<>();
    for (String word = words.next(); !word.equals("]"); word = words.next()) {
      list.add(item(word, words));
    }
    return list;
  }

  boolean isOpen() {
    return check.equals("world");
  }

  /**
   * @param holds whether the caller, who is not root@pam, has a privilege on a path
   * @param values the call's variables and parameters
   */
  boolean allows(BiPredicate<String, String> holds, Map<String, String> values) {
    if (!(check instanceof List<?> list)) {
      return switch (check.toString()) {
        case "all", "world" -> true;
        case "root", "nodes" -> false;
        default -> throw new IllegalArgumentException("unknown rule " + check);
      };
    }
    List<?> rest = list.subList(1, list.size());
    return switch (list.getFirst().toString()) {
      case "and" -> rest.stream().allMatch(one -> new ExpectedRule(one).allows(holds, values));
      case "or" -> rest.stream().anyMatch(one -> new ExpectedRule(one).allows(holds, values));
      case "perm" -> {
        String path = filled(rest.getFirst().toString(), values);
        List<?> wanted = (List<?>) rest.get(1);
        long held = wanted.stream().filter(one -> holds.test(path, one.toString())).count();
        yield !path.contains("{") && (rest.contains("any") ? held > 0 : held == wanted.size());
      }
      case "userid-param" ->
          rest.getFirst().equals("Realm.AllocateUser")
              && holds.test("/access/realm/pve", "Realm.AllocateUser");
      case "userid-group" -> {
        boolean grouped = !rest.contains("create") || values.containsKey("groups");
        yield ((List<?>) rest.getFirst())
            .stream()
                .map(Object::toString)
                .anyMatch(one ->
                    holds.test("/access/groups", one)
                        || (grouped && holds.test("/access/groups/staff", one)));
      }
      case "perm-modify" -> {
        String path = filled(rest.getFirst().toString(), values);
        yield holds.test(path, "Permissions.Modify")
            || (path.startsWith("/vms/") && holds.test(path, "VM.Allocate"));
      }
      default -> throw new IllegalArgumentException("unknown rule " + check);
    };
  }

  static String filled(String template, Map<String, String> values) {
    String text = template;
    for (Map.Entry<String, String> value : values.entrySet()) {
      text = text.replace("{" + value.getKey() + "}", value.getValue());
    }
    return text;
  }
}
