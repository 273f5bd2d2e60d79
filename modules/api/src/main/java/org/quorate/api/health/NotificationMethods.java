package org.quorate.api.health;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.health.Finding;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.config.NotificationEditor;
import org.quorate.notifications.config.NotificationEntry;
import org.quorate.notifications.config.NotificationEntryType;
import org.quorate.notifications.config.NotificationTarget;
import org.quorate.notifications.send.TargetSender;

/** {@code /cluster/notifications}: targets and matchers. */
public final class NotificationMethods implements MethodSet {
  private static final String BASE = "/cluster/notifications";
  private static final String ACL = "/mapping/notifications";
  private static final Permission MAY_AUDIT = Permission.on(ACL, "Mapping.Audit");
  private static final Permission MAY_READ =
      Permission.anyOn(ACL, "Mapping.Modify", "Mapping.Audit");
  private static final Permission MAY_USE =
      Permission.anyOn(ACL, "Mapping.Modify", "Mapping.Audit", "Mapping.Use");
  private static final Permission MAY_MODIFY = Permission.on(ACL, "Mapping.Modify");

  /** A target makes the nodes connect to any address. */
  private static final Permission MAY_WRITE_TARGET =
      MAY_MODIFY.and(
          Permission.on("/", "Sys.Audit", "Sys.Modify")
              .or(Permission.on("/", "Sys.AccessNetwork")));

  record MatcherField(String name) {}

  record MatcherFieldValue(String field, String value, @Nullable String comment) {}

  private final NotificationEditor editor;
  private final TargetSender sender;
  private final Callable<Map<String, List<String>>> fieldValues;
  private final InstantSource clock;

  /**
   * @param fieldValues the known values of each field but {@code type}
   */
  public NotificationMethods(
      NotificationEditor editor,
      TargetSender sender,
      Callable<Map<String, List<String>>> fieldValues,
      InstantSource clock) {
    this.editor = editor;
    this.sender = sender;
    this.fieldValues = fieldValues;
    this.clock = clock;
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    Stream.of(NotificationEntryType.values()).forEach(type -> methods.addAll(of(type)));
    methods.add(
        new Method(
            Verb.GET,
            BASE + "/targets",
            "List the notification targets of all types.",
            Parameters.none(),
            MAY_USE,
            Answering.withList(
                NotificationTarget.class, call -> editor.targets(sender::whyUnusable))));
    methods.add(
        new Method(
            Verb.POST,
            BASE + "/targets/{name}/test",
            "Send a test notification to a target, and report whether it was accepted.",
            Parameters.none(),
            MAY_USE,
            call -> {
              sender.test(call.path("name"), clock.instant());
              return null;
            }));
    methods.add(
        new Method(
            Verb.GET,
            BASE + "/matcher-fields",
            "List the fields that matchers can select by.",
            Parameters.none(),
            MAY_READ,
            Answering.withList(
                MatcherField.class,
                call ->
                    Stream.of(
                            Notification.TYPE,
                            Notification.HOSTNAME,
                            Notification.JOB_ID,
                            Notification.CHECK,
                            Finding.VMID,
                            Finding.STORAGE)
                        .map(MatcherField::new)
                        .toList())));
    methods.add(
        new Method(
            Verb.GET,
            BASE + "/matcher-field-values",
            "List the known values of those fields.",
            Parameters.none(),
            MAY_READ.and(Permission.partial("job IDs only if the caller has Sys.Audit on /")),
            Answering.withList(MatcherFieldValue.class, this::values)));
    return methods;
  }

  private List<MatcherFieldValue> values(Call call) throws Exception {
    List<MatcherFieldValue> rows = new ArrayList<>();
    Stream.of(EventType.values())
        .forEach(type ->
            rows.add(new MatcherFieldValue(Notification.TYPE, type.word(), type.description())));
    new TreeMap<>(fieldValues.call())
        .forEach((field, values) -> {
          if (!field.equals(Notification.JOB_ID) || call.may("/", "Sys.Audit")) {
            values.forEach(value -> rows.add(new MatcherFieldValue(field, value, null)));
          }
        });
    return rows;
  }

  private List<Method> of(NotificationEntryType type) {
    boolean matcher = type == NotificationEntryType.MATCHER;
    String all = BASE + (matcher ? "/matchers" : "/endpoints/" + type.word());
    String one = all + "/{name}";
    String noun = matcher ? "notification matcher" : "notification target of type " + type.word();
    Permission write = matcher ? MAY_MODIFY : MAY_WRITE_TARGET;
    Permission list =
        switch (type) {
          case MATCHER -> MAY_USE;
          case GOTIFY, WEBHOOK -> MAY_AUDIT;
          case SENDMAIL, SMTP -> MAY_READ;
        };
    return List.of(
        new Method(
            Verb.GET,
            all,
            "List each " + noun + ".",
            Parameters.none(),
            list,
            Answering.withList(NotificationEntry.class, call -> editor.list(type))),
        new Method(
            Verb.GET,
            one,
            "Get a " + noun + ".",
            Parameters.none(),
            MAY_READ,
            Answering.with(NotificationEntry.class, call -> editor.get(type, call.path("name")))),
        new Method(
                Verb.POST,
                all,
                "Create a " + noun + ".",
                NotificationParameters.of(type, true),
                write,
                call -> {
                  editor.create(
                      type, call.string("name"), NotificationParameters.change(type, call));
                  return null;
                })
            .changing(ChangeScope.CLUSTER),
        new Method(
                Verb.PUT,
                one,
                "Update a " + noun + ".",
                NotificationParameters.of(type, false),
                write,
                call -> {
                  editor.update(
                      type,
                      call.path("name"),
                      NotificationParameters.change(type, call),
                      call.optional("digest"));
                  return null;
                })
            .changing(ChangeScope.CLUSTER),
        new Method(
                Verb.DELETE,
                one,
                "Remove a " + noun + "; a built-in one returns to its defaults.",
                Parameters.none(),
                MAY_MODIFY,
                call -> {
                  editor.delete(type, call.path("name"));
                  return null;
                })
            .changing(ChangeScope.CLUSTER));
  }
}
