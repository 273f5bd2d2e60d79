package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.rest.MatrixAccounts.Account;
import org.quorate.api.rest.MatrixAccounts.Scope;
import org.quorate.testing.SharedData;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Calls every method as every built-in role. The expected answers come from {@code
 * reference-permissions.tsv}, the checks of Proxmox VE's API reference, and from {@code
 * written-permissions.tsv} where that reference has prose or no such method.
 */
class PermissionMatrixTest {
  private static final String REFERENCE = "reference-permissions.tsv";
  private static final String ALLOWED = "allowed";
  private static final String DENIED = "denied";

  /** The method of each row, which hundreds of accounts call. */
  private static final Map<MatrixRow, MethodTable.Found> FOUND = new IdentityHashMap<>();

  @TempDir private static Path directory;
  private static MatrixCluster cluster;
  private static List<MatrixRow> rows;

  /** One way to make a call; it returns {@link #ALLOWED}, {@link #DENIED} or another outcome. */
  private interface Route {
    String outcome(MatrixRow row, Account account) throws Exception;
  }

  @BeforeAll
  static void start() throws Exception {
    cluster = new MatrixCluster(directory);
    Set<String> ours = cluster.methods.stream().map(m -> key(m)).collect(Collectors.toSet());
    rows = new ArrayList<>(MatrixRow.read("written-permissions.tsv"));
    Set<String> written = rows.stream().map(MatrixRow::key).collect(Collectors.toSet());
    assertThat(ours).as("methods with written rows").containsAll(written);
    MatrixRow.read(REFERENCE).stream()
        .filter(row -> ours.contains(row.key()) && !written.contains(row.key()))
        .forEach(rows::add);
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  private static String key(Method method) {
    return MatrixRow.key(method.verb(), method.path());
  }

  @Test
  void everyMethodHasARow() {
    Set<String> covered = rows.stream().map(MatrixRow::key).collect(Collectors.toSet());
    assertThat(cluster.methods.stream().map(m -> key(m)).filter(key -> !covered.contains(key)))
        .as("add their rules to written-permissions.tsv")
        .isEmpty();
  }

  @Test
  void theReferenceRowsAreThoseOfTheSpecification() throws IOException {
    List<MatrixRow> specified = new ArrayList<>();
    List<String> lines = Files.readAllLines(SharedData.path("spec/api-endpoints.tsv"));
    for (String line : lines.subList(1, lines.size())) {
      String[] field = line.split("\t", -1);
      JsonNode stated = JsonMapper.shared().readTree(field[5].equals("-") ? "{}" : field[5]);
      JsonNode check = stated.path("expression").path("check");
      String user = stated.path("user").asString("root").replace("@pam", "");
      String rule = stated.has("user") || !check.isArray() ? user : check.toString();
      String tokens = field[8].equals("True") ? "" : "\tno-token";
      specified.add(
          MatrixRow.parse(field[2] + " " + field[1] + "\t" + rule.replace("\"", "") + tokens));
    }
    assertThat(MatrixRow.read(REFERENCE)).isEqualTo(specified);
  }

  @Test
  void everyRoleInEveryScopeGetsTheExpectedAnswer() throws Exception {
    assertThat(mismatches(MatrixAccounts.all(), PermissionMatrixTest::dispatched)).isEmpty();
  }

  /** The first node answers; the second forwards the calls that name the first. */
  @Tag(Suite.ACCESS)
  @ParameterizedTest(name = "server {0}")
  @ValueSource(ints = {0, 1})
  void restGivesTheSameAnswers(int server) throws Exception {
    List<Account> accounts =
        MatrixAccounts.all().stream()
            .filter(one ->
                one.scope() == Scope.NOWHERE
                    || one.scope() == Scope.OTHER_OBJECTS
                    || (one.role().equals("Administrator")
                        && Set.of(Scope.POOL, Scope.EVERYWHERE).contains(one.scope())))
            .toList();
    Map<Account, String> tickets =
        accounts.stream().collect(Collectors.toMap(a -> a, a -> cluster.sessions.ticket(a.id())));
    Map<Account, String> csrf =
        accounts.stream().collect(Collectors.toMap(a -> a, a -> cluster.sessions.csrf(a.id())));
    String base = "https://127.0.0.1:" + cluster.servers.get(server).port() + "/api2/extjs";
    try (HttpClient client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(cluster.anonymousTls)
            .build()) {
      Route rest =
          (row, account) -> {
            HttpRequest request =
                HttpRequest.newBuilder(URI.create(base + row.requestPath() + "?" + row.query()))
                    .method(row.verb().name(), HttpRequest.BodyPublishers.noBody())
                    .header("Cookie", "PVEAuthCookie=" + tickets.get(account))
                    .header("CSRFPreventionToken", csrf.get(account))
                    .build();
            String body = client.send(request, HttpResponse.BodyHandlers.ofString()).body();
            return outcome(JsonMapper.shared().readTree(body).path("status").asInt(200), body);
          };
      assertThat(mismatches(accounts, rest)).isEmpty();
    }
  }

  @Test
  void withoutALoginOnlyOpenMethodsAnswer() {
    assertThat(rows)
        .allMatch(row ->
            dispatched(row, Caller.nobody("192.0.2.9")).equals(ALLOWED) == row.rule().isOpen());
  }

  @Test
  void aTableThatLetsEveryoneThroughIsNoticed() throws Exception {
    assertThat(mismatches(MatrixAccounts.all().subList(0, 1), (row, account) -> ALLOWED))
        .hasSizeGreaterThan(300);
  }

  @Test
  void noMethodThatChangesSomethingIsOpenToAnyUser() {
    assertThat(cluster.methods)
        .filteredOn(method -> method.verb() != Verb.GET)
        .noneMatch(method -> method.permission() instanceof Permission.AnyUser);
  }

  @Test
  void parametersOfRootAreRefusedInEveryMethod() {
    Account administrator = new Account("Administrator", Scope.TOKEN);
    int tried = 0;
    for (Method method : cluster.methods) {
      for (Parameters.Declared parameter : method.parameters().declared()) {
        if (parameter.name().equals("skiplock")
            || parameter.description().contains("root@pam only")) {
          String call = method.verb() + " " + method.path() + " " + parameter.name() + "=1";
          assertThat(dispatched(MatrixRow.parse(call + "\troot"), administrator))
              .as(call)
              .isEqualTo(DENIED);
          tried++;
        }
      }
    }
    assertThat(tried).isGreaterThan(15);
  }

  /** The first wrong answer of each row. */
  private static Map<String, String> mismatches(List<Account> accounts, Route route)
      throws Exception {
    Map<String, String> wrong = new TreeMap<>();
    for (MatrixRow row : rows) {
      Map<String, String> values = row.values();
      for (Account account : accounts) {
        boolean allowed =
            row.rule().isOpen()
                || ((row.tokens() || !account.id().isToken())
                    && row.rule().allows(account::holds, values));
        String outcome = route.outcome(row, account);
        if (!outcome.equals(allowed ? ALLOWED : DENIED)) {
          wrong.putIfAbsent(row.toString(), account.id() + ": " + outcome + "\n");
        }
      }
    }
    return wrong;
  }

  private static String dispatched(MatrixRow row, Account account) {
    return dispatched(row, new Caller(account.id(), "192.0.2.9", null, null, false));
  }

  private static String dispatched(MatrixRow row, Caller caller) {
    try {
      MethodTable.Found found =
          FOUND.computeIfAbsent(row, _ -> cluster.table.find(row.verb(), row.requestPath()));
      var unused = cluster.table.answer(found, caller, row.parameters(), MatrixCluster.NO_TASKS);
      return ALLOWED;
    } catch (ApiException refused) {
      return outcome(refused.status(), refused.sentence() + refused.errors());
    }
  }

  private static String outcome(int status, String text) {
    if (status == 403 || (status == 400 && text.contains("Only root"))) {
      return DENIED;
    }
    return status == 200 ? ALLOWED : status + " " + text;
  }
}
