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

      Every node serves the API on port 8006, with Proxmox VE's paths, parameters and field names. A call for another node is forwarded to that node.
      This page is generated from the method table that the daemon uses to validate calls.

          curl -H 'Authorization: PVEAPIToken=anna@pve!ci=SECRET' https://node1:8006/api2/json/cluster/resources
          pvesh get /cluster/resources --type vm --output-format json
          pvesh usage /nodes/node1/qemu/100/config --verbose

      ## Calls

      * Send parameters as a form, as JSON or in the query string. Booleans are `1` and `0`; `true`, `yes` and `on` are also accepted.
      * To keep a password of a GET or DELETE out of the URL, send that part of the query in the header `Quorate-Parameters`.
      * An empty value clears a field, and counts as omitted in a creation. [Reading back and clearing](written-values.md) has the rules.
      * A request may have 4 KiB in its first line, 64 header lines of 8 KiB in all, and 2,048 parameters, counting repeated keys. Its body may have 512 KiB, not counting an uploaded file, and 64 KiB for a method that needs no login. A larger body gets `501 for data too large`, followed by the limit.
      * A response has the form `{"data": …}`. An error response has `message` and, for status 400, `errors` with a reason for each parameter. The HTTP status line also contains the message.
      * A text field `KEY` may come with `KEY-coded`, of the form `{"code": …, "args": {…}, "text": …}`, by which programs recognize and translate the text. An error may have `message-coded`, and `errors-coded` by parameter.
      * Programs use an [API token](../guide/access.md#api-tokens). Users log in with `POST /access/ticket` and send the ticket in the cookie `PVEAuthCookie`; every request other than GET also needs the header `CSRFPreventionToken`.
      * A long-running operation returns a task ID (`UPID:…`). `GET /nodes/{node}/tasks/{upid}/status` reports `running`, then `stopped` with `exitstatus`.
      * A request to start or destroy a single guest waits up to 10 seconds for a stop of that guest that is still running. It waits for a shutdown only if HA manages the guest.
      * Status 501 means that Quorate does not implement the method; the message names an alternative.
      * [API compatibility](api-compatibility.md) describes the words of errors, empty answers and parameters without effect.

      `pvesh` calls the same methods as root, without a login: `get`, `set`, `create` and `delete` for GET, PUT, POST and DELETE, `ls` to list the children of a path, and `usage` to show a method's parameters.
      `quorate api schema` prints the table as an OpenAPI document, and `quorate api coverage` shows which of the methods known to Proxmox VE's clients are implemented.

      ## Methods

      Required parameters are in bold.
      An ellipsis means that there are more parameters; `pvesh usage PATH --verbose` lists all of them with their types.
      """;

  private ApiPage() {}

  public static String of(Collection<Method> table) {
    Map<String, List<Method>> parts = new TreeMap<>();
    table.forEach(m -> parts.computeIfAbsent(part(m.path()), p -> new ArrayList<>()).add(m));
    for (String small : List.copyOf(parts.keySet())) {
      List<Method> few = parts.getOrDefault(small, List.of());
      if (few.size() < OWN_TABLE) {
        String above = "/" + small.split("/", -1)[1];
        parts.remove(small);
        parts.computeIfAbsent(above, p -> new ArrayList<>()).addAll(few);
      }
    }
    StringBuilder page = new StringBuilder(HEAD);
    parts.forEach((part, methods) -> {
      page.append("\n### ").append(part).append("\n\n");
      page.append(
          "| method | description | parameters | permissions |\n| --- | --- | --- | --- |\n");
      methods.sort(Comparator.comparing(Method::path).thenComparing(Method::verb));
      methods.forEach(method -> page.append(row(method)));
    });
    return page.toString();
  }

  /** {@code /cluster/ha}, {@code /nodes/{node}/qemu}: what belongs together. */
  private static String part(String path) {
    String[] segments = path.split("/", -1);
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
        .filter(one -> !parameters.noEffect().containsKey(one.name()))
        .forEach(one -> names.add(one.name()));
    int all = names.size() + parameters.families().size() + parameters.noEffect().size();
    String shown = String.join(", ", names.subList(0, Math.min(NAMED, names.size())));
    return all > Math.min(NAMED, names.size()) ? shown + (shown.isEmpty() ? "…" : ", …") : shown;
  }

  private static String cell(String text) {
    return text.replace("|", "\\|").strip().replaceFirst("\\.$", "");
  }
}
