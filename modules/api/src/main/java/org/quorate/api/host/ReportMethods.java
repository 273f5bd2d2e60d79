package org.quorate.api.host;

import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.api.disclosure.InterfacesView;
import org.quorate.host.system.Diagnostics;

/** {@code /nodes/{node}/report}: a node's system report for support requests. */
public final class ReportMethods implements MethodSet {

  private static final String OMITTED = "(omitted: you lack the privilege to read this)";

  /** Below /etc/pve; {@link ClusterFileView} decides what is shown of each. */
  private static final List<String> CLUSTER_FILES =
      List.of(
          "corosync.conf",
          "datacenter.cfg",
          "storage.cfg",
          "ha/resources.cfg",
          "ha/rules.cfg",
          "ha/manager_status");

  private final Diagnostics diagnostics;

  public ReportMethods(Diagnostics diagnostics) {
    this.diagnostics = diagnostics;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/report",
            "Generate a system report of a node, for support requests.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit")
                .and(
                    Permission.partial(
                        "the sections that the caller may read through other methods")),
            this::report));
  }

  private Object report(Call call) throws InterruptedException {
    StringBuilder text = new StringBuilder("quorate " + ProductVersion.QUORATE + "\n");
    Optional<UnaryOperator<String>> whole = Optional.of(UnaryOperator.identity());
    file(text, "/etc/os-release", whole);
    // Boot parameters can hold the credentials of a network root disk.
    file(text, "/proc/cmdline", call.isRoot() ? whole : Optional.empty());
    file(text, "/etc/hosts", whole);
    file(text, "/etc/network/interfaces", Optional.of(file -> InterfacesView.text(call, file)));
    for (String file : CLUSTER_FILES) {
      file(text, "/etc/pve/" + file, ClusterFileView.content(call, file));
    }
    for (Diagnostics.Command command : Diagnostics.Command.values()) {
      section(text, command.line(), mayRead(call, command) ? diagnostics.run(command) : OMITTED);
    }
    return text.toString();
  }

  /** A command's output is shown to callers who get the same facts from another method. */
  private static boolean mayRead(Call call, Diagnostics.Command command) {
    return switch (command) {
      case DATE, UPTIME, CPU, MEMORY, LINKS, ADDRESSES, ROUTES -> true;
      case QUORUM, BLOCK_DEVICES, FILE_SYSTEMS, PCI_DEVICES -> call.may("/", "Sys.Audit");
      case FAILED_UNITS, JOURNAL_ERRORS -> call.may("/nodes/" + call.node(), "Sys.Syslog");
    };
  }

  private void file(StringBuilder text, String file, Optional<UnaryOperator<String>> view) {
    section(text, "cat " + file, view.map(shown -> diagnostics.read(file, shown)).orElse(OMITTED));
  }

  private static void section(StringBuilder text, String title, String content) {
    text.append("\n# ").append(title).append("\n\n").append(content.stripTrailing()).append('\n');
  }
}
