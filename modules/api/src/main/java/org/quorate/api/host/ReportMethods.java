package org.quorate.api.host;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.api.disclosure.InterfacesView;
import org.quorate.api.disclosure.Redaction;
import org.quorate.host.command.HostPrograms;
import org.quorate.host.system.Diagnostics;
import org.quorate.host.system.ReportSections;
import org.quorate.model.config.FirewallPaths;
import org.quorate.operations.tasks.Tasks;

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

  /** Longer than a command may take, and shorter than a forwarded request. */
  private static final Duration LIMIT = Duration.ofSeconds(15);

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
    ReportSections text = new ReportSections();
    Optional<UnaryOperator<String>> whole = Optional.of(UnaryOperator.identity());
    file(text, "/etc/os-release", whole);
    // Boot parameters can hold the credentials of a network root disk.
    file(
        text, "/proc/cmdline", call.isRoot() ? Optional.of(Redaction::freeText) : Optional.empty());
    file(text, "/etc/hosts", whole);
    file(text, "/etc/network/interfaces", Optional.of(file -> InterfacesView.text(call, file)));
    for (String file : CLUSTER_FILES) {
      file(text, "/etc/pve/" + file, ClusterFileView.content(call, file));
    }
    for (String file : List.of(FirewallPaths.CLUSTER, "local/host.fw")) {
      file(
          text,
          "/etc/pve/" + file,
          call.isRoot() ? Optional.of(Redaction::freeText) : Optional.empty());
    }
    for (Diagnostics.Command command : Diagnostics.Command.values()) {
      boolean shown = mayRead(call, command);
      text.add(
          command.line(), () -> shown ? Redaction.freeText(diagnostics.run(command)) : OMITTED);
    }
    return "quorate " + ProductVersion.QUORATE + "\n" + text.text(LIMIT);
  }

  /** A command's output is shown to callers who get the same facts from another method. */
  private static boolean mayRead(Call call, Diagnostics.Command command) {
    return switch (command) {
      case DATE, UPTIME, CPU, MEMORY, LINKS, ADDRESSES, ROUTES -> true;
      case VERSIONS, HEALTH, HA, VMS, CONTAINERS, STORAGES, REPLICATION -> call.isRoot();
      case FIREWALL, FIREWALL_NETWORKS, NFTABLES -> call.isRoot();
      case QUORUM, BLOCK_DEVICES, FILE_SYSTEMS, PCI_DEVICES -> call.may("/", "Sys.Audit");
      case FAILED_UNITS, JOURNAL_ERRORS -> call.may("/nodes/" + call.node(), "Sys.Syslog");
    };
  }

  private void file(ReportSections text, String file, Optional<UnaryOperator<String>> view) {
    text.add("cat " + file, () -> view.map(shown -> diagnostics.read(file, shown)).orElse(OMITTED));
  }

  /** The report as root@pam gets it, made without a daemon. */
  public static String ofThisHost() {
    MethodSet report = new ReportMethods(new Diagnostics(Path.of("/"), new HostPrograms()));
    Tasks none =
        (type, id, user, body) -> {
          throw new IllegalStateException("a report starts no task");
        };
    return String.valueOf(
        new MethodTable(List.of(report))
            .answer(Verb.GET, "/nodes/localhost/report", Map.of(), none));
  }
}
