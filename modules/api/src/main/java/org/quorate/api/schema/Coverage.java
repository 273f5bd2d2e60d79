package org.quorate.api.schema;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.api.KnownMethods;
import org.quorate.api.KnownMethods.Known;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.model.Message;

/**
 * How much of the API that Proxmox VE's clients know is implemented.
 *
 * @param areas by name
 * @param own methods that only Quorate has
 */
public record Coverage(List<Area> areas, List<String> own) {
  /**
   * One area.
   *
   * @param whole methods with all known parameters
   * @param lacking the parameters that a method lacks, by method
   * @param missing methods that are not implemented
   * @param elsewhere why none of them will be; empty if they are in Quorate's scope
   */
  public record Area(
      String name,
      List<String> whole,
      Map<String, List<String>> lacking,
      List<String> missing,
      Optional<String> elsewhere) {
    /** How many methods clients know. */
    public int known() {
      return whole.size() + lacking.size() + missing.size();
    }
  }

  /** Compares the table with what is known. */
  public static Coverage of(Collection<Method> table) {
    Map<String, Method> answered = new TreeMap<>();
    table.forEach(method -> answered.put(shape(method.verb() + " " + method.path()), method));
    Map<String, Area> areas = new TreeMap<>();
    for (Known known : KnownMethods.all()) {
      Area area =
          areas.computeIfAbsent(
              known.area(),
              name ->
                  new Area(
                      name,
                      new ArrayList<>(),
                      new LinkedHashMap<>(),
                      new ArrayList<>(),
                      KnownMethods.elsewhere(name).map(Message::text)));
      String name = known.verb() + " " + known.path();
      Method method = answered.remove(shape(name));
      if (method == null) {
        area.missing().add(name);
        continue;
      }
      List<String> lacking =
          known.parameters().stream().filter(one -> !takes(method.parameters(), one)).toList();
      if (lacking.isEmpty()) {
        area.whole().add(name);
      } else {
        area.lacking().put(name, lacking);
      }
    }
    return new Coverage(
        List.copyOf(areas.values()),
        answered.values().stream().map(one -> one.verb() + " " + one.path()).sorted().toList());
  }

  private static boolean takes(Parameters parameters, String name) {
    String member = name.replace("[n]", "0");
    return parameters.declared().stream().anyMatch(one -> one.name().equals(member))
        || parameters.families().stream().anyMatch(one -> one.names().matcher(member).matches());
  }

  /** The names of a path's variables make no difference. */
  private static String shape(String method) {
    return method.replaceAll("\\{[^}]*}", "{}");
  }
}
