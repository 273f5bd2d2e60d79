package org.quorate.api.host;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.host.system.SystemSettings;

/** A node's name servers, hosts file, time zone, and its reboot. */
public final class SystemMethods implements MethodSet {
  private static final String NODE = "/nodes/{node}";
  private static final Type ADDRESS = Type.matching("[0-9.]{7,15}|[0-9A-Fa-f:.]{2,45}");
  private static final Type DOMAINS = Type.matching("[A-Za-z0-9.-]+( +[A-Za-z0-9.-]+){0,5}");

  private final SystemSettings settings;

  public SystemMethods(SystemSettings settings) {
    this.settings = settings;
  }

  @Override
  public List<Method> methods() {
    Permission audit = Permission.on(NODE, "Sys.Audit");
    Permission modify = Permission.on(NODE, "Sys.Modify");
    return List.of(
        new Method(
            Verb.GET,
            NODE + "/dns",
            "Get a node's DNS settings.",
            Parameters.none(),
            audit,
            Answering.with(SystemSettings.DnsSettings.class, call -> settings.dns())),
        new Method(
            Verb.PUT,
            NODE + "/dns",
            "Update a node's DNS settings.",
            Parameters.builder()
                .required("search", DOMAINS, "DNS search domains")
                .optional("dns1", ADDRESS, "First DNS server")
                .optional("dns2", ADDRESS, "Second DNS server")
                .optional("dns3", ADDRESS, "Third DNS server")
                .omittedIfEmpty("dns1", "dns2", "dns3")
                .build(),
            modify,
            this::changeDns),
        new Method(
            Verb.GET,
            NODE + "/hosts",
            "A node's /etc/hosts.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            Answering.with(SystemSettings.HostsContent.class, call -> settings.hosts())),
        new Method(
            Verb.POST,
            NODE + "/hosts",
            "Replace a node's /etc/hosts.",
            Parameters.builder()
                .required("data", Type.text(1, 64 * 1024), "New contents of the file")
                .optional(
                    "digest",
                    Type.text(64),
                    "Reject the change if the file no longer has this digest")
                .build(),
            modify,
            this::changeHosts),
        new Method(
            Verb.PUT,
            NODE + "/time",
            "Change a node's time zone.",
            Parameters.builder()
                .required(
                    "timezone",
                    Type.matching("[A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+){0,2}"),
                    "Time zone, such as Europe/Vienna")
                .build(),
            modify,
            this::changeTimeZone),
        new Method(
            Verb.POST,
            NODE + "/status",
            "Reboot or shut down a node; its guests are shut down or migrated first.",
            Parameters.builder()
                .required("command", Type.oneOf("reboot", "shutdown"), "Power action")
                .build(),
            Permission.on(NODE, "Sys.PowerMgmt"),
            this::power));
  }

  private @Nullable Object changeDns(Call call) throws IOException {
    settings.setDns(
        call.string("search"),
        Stream.of("dns1", "dns2", "dns3").flatMap(name -> call.optional(name).stream()).toList());
    return null;
  }

  private @Nullable Object changeHosts(Call call) throws IOException {
    settings.setHosts(call.string("data"), call.optional("digest"));
    return null;
  }

  private @Nullable Object changeTimeZone(Call call) throws IOException, InterruptedException {
    settings.setTimeZone(call.string("timezone"));
    return null;
  }

  private @Nullable Object power(Call call) throws IOException, InterruptedException {
    settings.shutDown(call.string("command").equals("reboot"));
    return null;
  }
}
