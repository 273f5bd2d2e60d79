package org.quorate.api.schema;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;

/** The page docs/reference/api.md: how to call the API, and every method in a table. */
public final class ApiPage {
  /** More names than this are no help in a table's row. */
  private static final int NAMED = 14;

  /** A group with fewer methods is merged into its parent's table. */
  private static final int OWN_TABLE = 5;

  private static final String HEAD =
      """
      # REST API

      Every node answers on port 8006, in Proxmox VE's paths, parameters and words; a call for another node is passed on to it.
      This page is made from the table of methods that the daemon itself checks calls against.

          curl -H 'Authorization: PVEAPIToken=anna@pve!ci=SECRET' https://node1:8006/api2/json/cluster/resources
          pvesh get /cluster/resources --type vm --output-format json
          pvesh usage /nodes/node1/qemu/100/config --verbose

      ## Calls

      * Parameters come as a form, as JSON or in the query. Booleans are `1` and `0`, and `true`, `yes` and `on` are understood.
      * An answer is `{"data": …}`. An error has `message`, for status 400 also `errors` with a reason for each parameter; the status line carries the message too.
      * Programs use an [API token](../guide/access.md#api-tokens). People log in with `POST /access/ticket`: the ticket is the cookie `PVEAuthCookie`, and what is not a GET also needs the header `CSRFPreventionToken`.
      * What takes long answers with the id of a task (`UPID:…`): `GET /nodes/{node}/tasks/{upid}/status` says `running`, then `stopped` with `exitstatus`.
      * Status 501 says that Quorate does not have a method, and what to use instead.

      `pvesh` calls the same methods as root, without a login: `get`, `set`, `create` and `delete` for GET, PUT, POST and DELETE, `ls` for what lies below a path, `usage` for what a method takes.
      `quorate api schema` prints the table as an OpenAPI document for programs, `quorate api coverage` how much of what Proxmox VE's clients know is there.

      ## Methods

      In bold: parameters that are needed.
      With an ellipsis: there are more; `pvesh usage PATH --verbose` has all of them with their types.
      """;

  private ApiPage() {}

  public static String of(Collection<Method> table) {
    Map<String, List<Method>> parts = new TreeMap<>();
    table.forEach(m -> parts.computeIfAbsent(part(m.path()), p -> new ArrayList<>()).add(m));
    for (String small : List.copyOf(parts.keySet())) {
      List<Method> few = parts.getOrDefault(small, List.of());
      if (few.size() < OWN_TABLE) {
        String above = "/" + small.split("/")[1];
        parts.remove(small);
        parts.computeIfAbsent(above, p -> new ArrayList<>()).addAll(few);
      }
    }
    StringBuilder page = new StringBuilder(HEAD);
    parts.forEach(
        (part, methods) -> {
          page.append("\n### ").append(part).append("\n\n");
          page.append("| method | does | parameters | who may |\n| --- | --- | --- | --- |\n");
          methods.sort(Comparator.comparing(Method::path).thenComparing(Method::verb));
          methods.forEach(method -> page.append(row(method)));
        });
    return page.toString();
  }

  /** {@code /cluster/ha}, {@code /nodes/{node}/qemu}: what belongs together. */
  private static String part(String path) {
    String[] segments = path.split("/");
    int depth = path.startsWith("/nodes/{node}/") ? 4 : path.startsWith("/cluster/") ? 3 : 2;
    return String.join("/", List.of(segments).subList(0, Math.min(depth, segments.length)));
  }

  private static String row(Method method) {
    return "| `%s %s` | %s | %s | %s |\n"
        .formatted(
            method.verb(),
            method.path(),
            cell(method.description()),
            parameters(method.parameters()),
            cell(Permissions.sentence(method.permission())));
  }

  private static String parameters(Parameters parameters) {
    List<String> names = new ArrayList<>();
    parameters.declared().stream()
        .filter(Parameters.Declared::required)
        .forEach(one -> names.add("**" + one.name() + "**"));
    parameters.declared().stream()
        .filter(one -> !one.required() && !(one.type() instanceof Type.NotHere))
        .forEach(one -> names.add(one.name()));
    int all = names.size() + parameters.families().size();
    String shown = String.join(", ", names.subList(0, Math.min(NAMED, names.size())));
    return all > Math.min(NAMED, names.size()) ? shown + ", …" : shown;
  }

  private static String cell(String text) {
    return text.replace("|", "\\|").strip().replaceFirst("\\.$", "");
  }
}
