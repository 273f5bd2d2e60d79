package org.quorate.api;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.quorate.access.users.Privileges;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.tasks.Tasks;

/** The table of all methods: finds the requested one, checks the call, and invokes it. */
public final class MethodTable {
  private record Row(PathTemplate path, Method method) {}

  /** A method and the values of its path's variables. */
  public record Found(Method method, Map<String, String> variables) {}

  private final Map<Verb, List<Row>> rows;

  /** The methods without path variables, by verb and path; they are requested most often. */
  private final Map<Verb, Map<String, Found>> plain = new EnumMap<>(Verb.class);

  private final PermissionEnforcer access;
  private final Quotas quotas;
  private final ChangeReview review;
  private final EmptyValues emptyValues;

  /** Methods that only root@pam may call, unless they are for everyone. */
  public MethodTable(List<? extends MethodSet> sets) {
    this(sets, Privileges.ROOT_ONLY);
  }

  /** Methods without quotas. */
  public MethodTable(List<? extends MethodSet> sets, Privileges privileges) {
    this(sets, privileges, Quotas.NONE);
  }

  /** Methods without warnings. */
  public MethodTable(List<? extends MethodSet> sets, Privileges privileges, Quotas quotas) {
    this(sets, privileges, quotas, ChangeReview.NONE);
  }

  /**
   * Registers the methods of all areas.
   *
   * @param privileges the users' privileges
   * @throws IllegalStateException if two areas claim the same method
   */
  public MethodTable(
      List<? extends MethodSet> sets, Privileges privileges, Quotas quotas, ChangeReview review) {
    this.review = review;
    access = new PermissionEnforcer(privileges);
    this.quotas = quotas;
    List<Row> all = new ArrayList<>();
    Map<String, Method> seen = new LinkedHashMap<>();
    for (MethodSet set : sets) {
      for (Method method : set.methods()) {
        String shape = method.verb() + " " + PathTemplate.shape(method.path());
        if (seen.put(shape, method) != null) {
          throw new IllegalStateException(
              "duplicate method " + method.verb() + " " + method.path());
        }
        all.add(new Row(PathTemplate.of(method.path()), method));
      }
    }
    emptyValues = new EmptyValues(seen.values());
    for (Method index : Indexes.of(seen.values())) {
      all.add(new Row(PathTemplate.of(index.path()), index));
    }
    all.sort(Comparator.comparingLong(row -> row.path().variables()));
    rows = all.stream().collect(Collectors.groupingBy(row -> row.method().verb()));
    for (Row row : all) {
      if (row.path().variables() == 0) {
        plain
            .computeIfAbsent(row.method().verb(), verb -> new HashMap<>())
            .put(row.method().path(), new Found(row.method(), Map.of()));
      }
    }
  }

  /** Every method, for documents and tests. */
  public List<Method> methods() {
    return rows.values().stream().flatMap(List::stream).map(Row::method).toList();
  }

  /**
   * The method for a request path, still percent-encoded.
   *
   * @throws ApiException status 501 if there is none
   */
  public Found find(Verb verb, String path) {
    Found known = plain.getOrDefault(verb, Map.of()).get(path);
    if (known != null) {
      return known;
    }
    List<String> segments = PathTemplate.decoded(path);
    for (Row row : rows.getOrDefault(verb, List.of())) {
      Optional<Map<String, String>> variables = row.path().match(segments);
      if (variables.isPresent()) {
        return new Found(row.method(), variables.get());
      }
    }
    throw new ApiException(
        501,
        Message.of(
                "request.not-implemented",
                "Method '{verb} {path}' not implemented",
                verb,
                Quoted.of(path))
            .then(": ", KnownMethods.whyNot(verb, segments).orElse(Message.EMPTY)));
  }

  /** As {@link #find(Verb, String)} among the {@link #methods} of a table, for a single lookup. */
  public static Found find(List<Method> methods, Verb verb, String path) {
    List<String> segments = PathTemplate.decoded(path);
    List<Method> fitting =
        methods.stream()
            .filter(method ->
                method.verb() == verb && PathTemplate.of(method.path()).match(segments).isPresent())
            .toList();
    MethodSet set = () -> fitting.isEmpty() ? methods : fitting;
    return new MethodTable(List.of(set)).find(verb, path);
  }

  /**
   * Refuses an unauthorized caller.
   *
   * @return the caller's privileges
   * @throws ApiException status 401 or 403
   */
  Privileges.Held check(Found found, Caller caller, Map<String, String> parameters) {
    try {
      return access.admit(found, caller, parameters);
    } catch (Refused refused) {
      throw ApiException.of(refused);
    }
  }

  /**
   * Checks permission, then parameters, and answers on this node.
   *
   * @throws ApiException every failure, whatever the handler threw
   */
  public @Nullable Object answer(
      Found found, Caller caller, Map<String, String> parameters, Tasks tasks) {
    return answer(found, caller, parameters, tasks, null, _ -> {});
  }

  /** As {@link #answer(Found, Caller, Map, Tasks)}, with a form whose fields are parameters. */
  @Nullable Object answer(
      Found found,
      Caller caller,
      Map<String, String> given,
      Tasks tasks,
      @Nullable Upload upload,
      Consumer<Message> warnings) {
    Privileges.Held held = check(found, caller, given);
    Map<String, String> parameters = new LinkedHashMap<>(given);
    InputStream file = null;
    if (upload != null) {
      UploadForm form = UploadForm.of(upload);
      parameters.putAll(form.fields());
      file = form.file();
    }
    Call call =
        ParameterValidator.call(
            found, caller, held, emptyValues.apply(found.method(), parameters), tasks, file);
    try {
      PermissionEnforcer.enforce(found, held, call);
      Method method = found.method();
      Supplier<List<Message>> consequences = review.begin(method, call);
      call.warnAfterTasks(consequences);
      Object answer = quotas.answer(method, call);
      call.warnings().forEach(warnings);
      if (!(answer instanceof String task && task.startsWith("UPID:"))) {
        consequences.get().forEach(warnings);
      }
      return PermissionEnforcer.filter(method.permission(), call, answer);
    } catch (ApiException error) {
      throw GoneWords.checked(found.method().verb(), error);
    } catch (InvalidInput refused) {
      throw GoneWords.invalid(found.variables().values(), ErrorText.message(refused));
    } catch (Refused refused) {
      throw GoneWords.checked(found.method().verb(), ApiException.of(refused));
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
      throw ApiException.failed(Message.of("request.interrupted", "interrupted"));
    } catch (Exception failure) {
      ApiException error = ApiException.failed(ErrorText.message(failure));
      error.initCause(failure);
      throw GoneWords.checked(found.method().verb(), error);
    }
  }

  /** As {@link #answer(Found, Caller, Map, Tasks)} for root@pam, found by its path. */
  public @Nullable Object answer(
      Verb verb, String path, Map<String, String> parameters, Tasks tasks) {
    return answer(find(verb, path), Caller.LOCAL_ROOT, parameters, tasks);
  }
}
