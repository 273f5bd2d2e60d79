package org.quorate.api.firewall;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Page;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.tasks.TaskLogLine;
import org.quorate.firewall.edit.FirewallStore;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.firewall.log.LogQuery;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;
import org.quorate.tree.identity.GuestIdentities;

/** {@code firewall/log}. */
record FirewallLogMethods(FirewallStore store, FirewallLog log) implements MethodSet {
  private static final int DEFAULT_LINES = 50;
  private static final Type NUMBER = Type.integer(0, Long.MAX_VALUE);
  private static final Parameters PARAMETERS =
      Parameters.builder()
          .optional(
              "start",
              Type.integer(-Integer.MAX_VALUE, Long.MAX_VALUE),
              "Number of lines to skip; a negative number counts from the end")
          .optional(
              "limit", NUMBER, "Maximum number of lines, up to 10000; default: " + DEFAULT_LINES)
          .optional("since", NUMBER, "Earliest time, in seconds since the epoch")
          .optional("until", NUMBER, "Latest time, in seconds since the epoch")
          .build();

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            FileScope.NODE + "/log",
            "Read the firewall log of the node and its guests.",
            PARAMETERS,
            Permission.on("/nodes/{node}", "Sys.Syslog"),
            Answering.withRowsOf(
                TaskLogLine.class, call -> read(call, Optional.empty(), Optional.empty()))),
        guest(GuestType.VM),
        guest(GuestType.CONTAINER));
  }

  private Method guest(GuestType type) {
    return new Method(
        Verb.GET,
        FileScope.baseOf(type) + "/log",
        "Read the guest's lines of the node's firewall log.",
        PARAMETERS,
        Permission.on("/vms/{vmid}", "VM.Console"),
        Answering.withRowsOf(
            TaskLogLine.class,
            call ->
                read(
                    call,
                    Optional.of(store.guest(type, call.vmid()).id()),
                    FirewallRights.logStart(call))));
  }

  private Page read(Call call, Optional<VmId> guest, Optional<Long> earliest) throws IOException {
    OptionalLong since =
        LongStream.concat(number(call, "since"), earliest.stream().mapToLong(Long::longValue))
            .max();
    LogQuery query =
        new LogQuery(
            guest,
            count(call, "start", 0),
            count(call, "limit", DEFAULT_LINES),
            since,
            number(call, "until").filter(time -> time > 0).findFirst());
    FirewallLog.Page page =
        guest.isEmpty() || FirewallRights.readsWholeLog(call)
            ? log.read(query)
            : log.readOfPresentGuest(query, new GuestIdentities(store.tree().root()));
    return new Page(
        page.lines().stream().map(line -> new TaskLogLine(line.n(), line.t())).toList(),
        page.total());
  }

  private static int count(Call call, String name, int fallback) {
    return (int) Math.min(number(call, name).findFirst().orElse(fallback), Integer.MAX_VALUE);
  }

  private static LongStream number(Call call, String name) {
    return call.optional(name).stream().mapToLong(Long::parseLong);
  }
}
