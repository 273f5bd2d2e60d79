package org.quorate.dist;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.api.schema.OpenApi;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The OpenAPI document of a release, from {@code quorate api schema}, still holds: no limit of a
 * parameter is narrower, a method needs the same privileges, its answer has the fields that it had,
 * and generated clients keep their names.
 */
class ReleasedSchemaTest {
  private static final List<String> RELEASES = Releases.since("0.3.0");

  /** The releases whose document describes answers. */
  private static final List<String> WITH_ANSWERS = Releases.since("0.4.0-preview");

  /** The privileges, paths and kinds of callers in the sentence about a method's permission. */
  private static final Pattern RIGHTS =
      Pattern.compile(
          "[A-Z]\\w+(\\.[A-Z]\\w+)+|(?<= )/[\\w/{}-]*|root@pam|^any user|^anyone|^other nodes");

  /** All concern the parameter encryption-key, of which 0.3.0 refused every value. */
  private static final List<String> FORMERLY_REFUSED =
      Stream.of("post /storage: ", "put /storage/{storage}: ")
          .flatMap(method ->
              Stream.of(
                  method
                      + "needed [/storage, Datastore.Allocate], needs [/storage, Datastore.Allocate, root@pam]",
                  method + "encryption-key has another maxLength"))
          .toList();

  /** Applies only to a datastore and the storage that holds it; 0.3.0 has no datastores. */
  private static final String DATASTORE_REMOVAL =
      "delete /storage/{storage}: needed [/storage, Datastore.Allocate], needs [/storage, Datastore.Allocate, root@pam]";

  private static final String FOR_REMOTE_OPTIONS =
      "Datastore.AllocateSpace, Sys.Console, VM.Allocate, VM.PowerMgmt, VM.Replicate";

  /** In the preview, rights on the cluster sufficed to send, start and destroy any shared guest. */
  private static final List<String> RIGHTS_ON_SHARED_GUESTS =
      Stream.of(
              added(
                  "/, Sys.Console, Sys.Modify",
                  "VM.Replicate",
                  "post /cluster/recovery-plans",
                  "put /cluster/recovery-plans/{plan}",
                  "delete /cluster/recovery-plans/{plan}"),
              added(
                  "/, /vms, Sys.Console, Sys.Modify, VM.Allocate, VM.PowerMgmt",
                  "VM.Replicate",
                  "post /cluster/recovery-plans/{plan}/failback",
                  "post /cluster/recovery-plans/{plan}/failover",
                  "post /cluster/recovery-plans/{plan}/switchover"),
              added("/, Sys.Modify", "VM.Allocate", "post /cluster/remote-guests/abandon"),
              added("/, Sys.Modify", "VM.PowerMgmt", "post /cluster/remote-guests/start"),
              added(
                  "/, Sys.Modify",
                  "/vms/{vmid}, VM.Allocate",
                  "delete /cluster/remote-guests/{vmid}",
                  "post /cluster/remote-guests/{vmid}/resolve"),
              added("/, Sys.Modify", FOR_REMOTE_OPTIONS, "post /cluster/remotes"),
              added(
                  "/, Permissions.Modify, Sys.Modify",
                  FOR_REMOTE_OPTIONS,
                  "put /cluster/remotes/{remote}",
                  "post /cluster/remotes/{remote}/token"),
              added(
                  "/, /vms/{vmid}, Sys.Modify, VM.Migrate",
                  "VM.Allocate, VM.Config.Network",
                  "post /nodes/{node}/lxc/{vmid}/remote_migrate",
                  "post /nodes/{node}/qemu/{vmid}/remote_migrate"))
          .flatMap(List::stream)
          .toList();

  /** The differences that are intended, by release; each must occur. */
  private static final Map<String, List<String>> EXCEPTIONS =
      Map.of(
          "0.3.0",
          Stream.concat(FORMERLY_REFUSED.stream(), Stream.of(DATASTORE_REMOVAL)).toList(),
          "0.4.0-preview",
          RIGHTS_ON_SHARED_GUESTS);

  private static JsonNode current;

  private static List<String> added(String before, String more, String... methods) {
    Set<String> now = new TreeSet<>(List.of((before + ", " + more).split(", ")));
    return Stream.of(methods)
        .map(method -> method + ": needed [" + before + "], needs " + now)
        .toList();
  }

  @BeforeAll
  static void describe(@TempDir Path directory) throws IOException {
    try (ApiDaemon daemon = Product.start(directory)) {
      current = JsonMapper.shared().valueToTree(OpenApi.of(daemon.methods(), "any"));
    }
    Recording.saveIfAsked("openapi.json.gz", current::toString);
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  void everyMethodKeepsItsLimitsAndPermissions(String release) throws IOException {
    assertThat(differences(released(release)))
        .containsExactlyInAnyOrderElementsOf(EXCEPTIONS.getOrDefault(release, List.of()));
  }

  @ParameterizedTest
  @FieldSource("WITH_ANSWERS")
  void everyAnswerKeepsItsFields(String release) throws IOException {
    Set<String> lost = AnswerFacts.of(released(release));
    assertThat(lost).hasSizeGreaterThan(1000);

    lost.removeAll(AnswerFacts.of(current));

    assertThat(lost).isEmpty();
  }

  @Test
  void aMissingFieldAndAnotherTypeAreNoticed() throws IOException {
    JsonNode changed = released("0.4.0-preview");
    ObjectNode row = (ObjectNode) changed.at("/components/schemas/AclRow");
    row.withObject("/properties").remove("ugid");
    row.withObject("/properties/path").put("type", "integer");
    row.withArray("/properties/type/enum").remove(0);
    row.withArray("/required").removeIf(name -> name.asString().equals("roleid"));

    Set<String> lost = AnswerFacts.of(released("0.4.0-preview"));
    lost.removeAll(AnswerFacts.of(changed));

    assertThat(lost)
        .containsExactly(
            "get /access/acl: data[].path is string",
            "get /access/acl: data[].roleid is required",
            "get /access/acl: data[].type can be \"user\"",
            "get /access/acl: data[].ugid exists",
            "get /access/acl: data[].ugid is required",
            "get /access/acl: data[].ugid is string");
  }

  @Test
  void aNarrowerLimitAndAnotherPrivilegeAreNoticed() throws IOException {
    JsonNode wider = released("0.3.0");
    ObjectNode list = (ObjectNode) wider.at("/paths/~1pools/get");
    list.put("x-quorate-permission", "any user");
    ((ObjectNode) list.at("/parameters/0/schema")).put("maxLength", 1 << 20).remove("pattern");
    list.withArray("/parameters/1/schema/enum").add("openvz");

    assertThat(differences(wider))
        .filteredOn(difference -> difference.startsWith("get /pools: "))
        .containsExactly(
            "get /pools: needed [any user], needs [/pool/{poolid}, Pool.Audit, any user]",
            "get /pools: poolid has another maxLength",
            "get /pools: poolid has another pattern",
            "get /pools: type has another enum");
  }

  private static List<String> differences(JsonNode released) {
    List<String> found = new ArrayList<>();
    for (var path : released.required("paths").properties()) {
      for (var verb : path.getValue().properties()) {
        JsonNode now = current.path("paths").path(path.getKey()).path(verb.getKey());
        differences(verb.getValue(), now)
            .forEach(one -> found.add(verb.getKey() + " " + path.getKey() + ": " + one));
      }
    }
    return found;
  }

  private static List<String> differences(JsonNode was, JsonNode now) {
    if (now.isMissingNode()) {
      return List.of("is gone");
    }
    List<String> found = new ArrayList<>();
    for (String same : List.of("operationId", "security")) {
      if (!was.required(same).equals(now.path(same))) {
        found.add("has another " + same);
      }
    }
    if (!rights(was).equals(rights(now))) {
      found.add("needed " + rights(was) + ", needs " + rights(now));
    }
    Map<String, JsonNode> parameters = parameters(now);
    parameters(was)
        .forEach((name, schema) -> {
          JsonNode today = parameters.get(name);
          if (today == null) {
            found.add(name + " is gone");
          } else {
            narrowed(schema, today).forEach(limit -> found.add(name + " has another " + limit));
          }
        });
    return found;
  }

  private static Set<String> rights(JsonNode method) {
    return RIGHTS
        .matcher(method.required("x-quorate-permission").asString())
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The schemas by name; a family of parameters is named by its expression. */
  private static Map<String, JsonNode> parameters(JsonNode method) {
    Map<String, JsonNode> schemas = new TreeMap<>();
    method
        .path("parameters")
        .forEach(one -> schemas.put(one.path("name").asString(), one.path("schema")));
    JsonNode body = method.at("/requestBody/content/application~1json/schema");
    for (String kind : List.of("properties", "patternProperties")) {
      body.path(kind).properties().forEach(one -> schemas.put(one.getKey(), one.getValue()));
    }
    return schemas;
  }

  /** Today's limits that refuse a value which the release took. */
  private static List<String> narrowed(JsonNode was, JsonNode now) {
    // An unsupported parameter took only the spellings of "off", as a boolean does too.
    boolean wasRefused = was.path("description").asString("").startsWith("Not supported: ");
    return now.propertyNames().stream()
        .filter(limit ->
            !(wasRefused && limit.equals("type") && now.path(limit).asString("").equals("boolean")))
        .filter(limit -> !admits(limit, was.path(limit), now.path(limit)))
        .sorted()
        .toList();
  }

  private static boolean admits(String limit, JsonNode was, JsonNode now) {
    return switch (limit) {
      case "description", "deprecated" -> true;
      case "maximum", "maxLength" -> was.isNumber() && now.asLong() >= was.asLong();
      case "minimum", "minLength" -> was.isNumber() && now.asLong() <= was.asLong();
      case "enum" -> was.isArray() && now.values().containsAll(was.values());
      // The same expression, possibly followed by alternatives.
      case "pattern" ->
          now.equals(was)
              || (was.isString()
                  && now.asString().startsWith(was.asString().replaceFirst("\\)\\$$", "|")));
      default -> now.equals(was);
    };
  }

  private static JsonNode released(String release) throws IOException {
    String name = "released/" + release + "/openapi.json.gz";
    try (InputStream in = new GZIPInputStream(ReleasedSchemaTest.class.getResourceAsStream(name))) {
      return JsonMapper.shared().readTree(in);
    }
  }
}
