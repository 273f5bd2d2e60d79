package org.quorate.api.update;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.update.apt.Apt;
import org.quorate.update.apt.AptPackage;
import org.quorate.update.apt.AptRefresh;
import org.quorate.update.apt.AptRepositories;
import org.quorate.update.apt.Repositories;

/** {@code /nodes/{node}/apt}: a node's packages and repositories. No method installs anything. */
public final class AptMethods implements MethodSet {
  private static final String APT = "/nodes/{node}/apt";
  private static final Permission MAY_AUDIT = Permission.on("/nodes/{node}", "Sys.Audit");
  private static final Permission MAY_MODIFY = Permission.on("/nodes/{node}", "Sys.Modify");
  private static final String DIGEST =
      "Reject the change if the repositories no longer have this digest";

  private final Apt apt;
  private final AptRefresh refresh;
  private final Repositories repositories;

  public AptMethods(Apt apt, AptRefresh refresh, Repositories repositories) {
    this.apt = apt;
    this.refresh = refresh;
    this.repositories = repositories;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            APT + "/update",
            "List the available package updates.",
            Parameters.none(),
            MAY_MODIFY,
            Answering.withList(AptPackage.class, call -> apt.updates())),
        new Method(
            Verb.POST,
            APT + "/update",
            "Refresh the package lists (apt-get update).",
            Parameters.builder()
                .optional("notify", Type.BOOLEAN, "Send a notification if updates are available")
                .optional("quiet", Type.BOOLEAN, "Do not log the output of apt-get")
                .build(),
            MAY_MODIFY,
            call ->
                call.tasks()
                    .start(
                        "aptupdate",
                        "",
                        call.user(),
                        log ->
                            refresh.run(call.flag("notify", false), call.flag("quiet", false), log))
                    .toString()),
        new Method(
            Verb.GET,
            APT + "/versions",
            "List the installed versions of Quorate and the packages that it depends on most.",
            Parameters.none(),
            MAY_AUDIT,
            Answering.withList(AptPackage.class, call -> apt.versions())),
        new Method(
            Verb.GET,
            APT + "/changelog",
            "Get a package's changelog from its repository.",
            Parameters.builder()
                .required(
                    "name",
                    Type.matching("[a-z0-9][a-z0-9+.-]{0,200}(:[a-z0-9-]+)?"),
                    "Package name")
                .optional("version", Type.matching("[A-Za-z0-9.+:~-]{1,200}"), "Package version")
                .build(),
            MAY_MODIFY,
            call -> apt.changelog(call.string("name"), call.optional("version"))),
        new Method(
            Verb.GET,
            APT + "/repositories",
            "List the APT repositories.",
            Parameters.none(),
            MAY_AUDIT,
            Answering.with(
                AptRepositories.class,
                call -> repositories.data(call.may("/nodes/" + call.node(), "Sys.Modify")))),
        new Method(
            Verb.POST,
            APT + "/repositories",
            "Enable or disable an APT repository.",
            Parameters.builder()
                .required("path", Type.text(4096), "File that defines the repository")
                .required("index", Type.integer(0, 100_000), "Position in that file, from 0")
                .optional("enabled", Type.BOOLEAN, "Whether the repository is used")
                .optional("digest", Type.text(80), DIGEST)
                .build(),
            MAY_MODIFY,
            this::change),
        new Method(
            Verb.PUT,
            APT + "/repositories",
            "Add a standard repository. Always refused: Quorate defines none.",
            Parameters.builder()
                .required("handle", Type.text(200), "Name of the standard repository")
                .optional("digest", Type.text(80), DIGEST)
                .build(),
            MAY_MODIFY,
            call -> {
              throw Refused.parameter(
                  "handle",
                  Message.of(
                      "apt.no-standard-repositories",
                      "Quorate has no standard repositories: add a file to /etc/apt/sources.list.d"));
            }),
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/upgrade",
            "List what a rolling update would install and remove on a node.",
            Parameters.builder()
                .optional("file", UpdateMethods.FILE, UpdateMethods.FILE_DESCRIPTION)
                .build(),
            Permission.rootOnly(),
            call -> apt.changes(call.optional("file").orElse(""))));
  }

  private @Nullable Object change(Call call) throws IOException {
    if (call.optional("enabled").isPresent()) {
      repositories.enable(
          call.string("path"),
          call.integer("index", 0),
          call.flag("enabled", true),
          call.optional("digest"));
    }
    return null;
  }
}
