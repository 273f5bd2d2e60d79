package org.quorate.api.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.config.FileText;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.tree.TextDigest;

/** A node's name servers, hosts file, time zone, and its reboot. */
public final class SystemMethods implements MethodSet {
  private static final String NODE = "/nodes/{node}";
  private static final int SERVERS = 3;
  private static final Type ADDRESS = Type.matching("[0-9.]{7,15}|[0-9A-Fa-f:.]{2,45}");
  private static final Type DOMAINS = Type.matching("[A-Za-z0-9.-]+( +[A-Za-z0-9.-]+){0,5}");

  private final Path root;
  private final HostCommands host;

  /**
   * @param root the host's {@code /}
   */
  public SystemMethods(Path root, HostCommands host) {
    this.root = root;
    this.host = host;
  }

  @Override
  public List<Method> methods() {
    Permission audit = Permission.on(NODE, "Sys.Audit");
    Permission modify = Permission.on(NODE, "Sys.Modify");
    return List.of(
        new Method(
            Verb.GET,
            NODE + "/dns",
            "A node's name servers.",
            Parameters.none(),
            audit,
            c -> dns()),
        new Method(
            Verb.PUT,
            NODE + "/dns",
            "Change a node's name servers.",
            Parameters.builder()
                .required("search", DOMAINS, "The domains of short names")
                .optional("dns1", ADDRESS, "The first server")
                .optional("dns2", ADDRESS, "The second one")
                .optional("dns3", ADDRESS, "The third one")
                .build(),
            modify,
            this::changeDns),
        new Method(
            Verb.GET,
            NODE + "/hosts",
            "A node's /etc/hosts.",
            Parameters.none(),
            Permission.on("/", "Sys.Audit"),
            c -> hosts()),
        new Method(
            Verb.POST,
            NODE + "/hosts",
            "Replace a node's /etc/hosts.",
            Parameters.builder()
                .required("data", Type.text(1, 64 * 1024), "The whole text")
                .optional("digest", Type.text(64), "Fail unless the file still has this digest")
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
                    "As Europe/Vienna")
                .build(),
            modify,
            this::changeTimeZone),
        new Method(
            Verb.POST,
            NODE + "/status",
            "Reboot a node or shut it down; its guests are shut down or moved first.",
            Parameters.builder()
                .required("command", Type.oneOf("reboot", "shutdown"), "Which")
                .build(),
            Permission.on(NODE, "Sys.PowerMgmt"),
            this::power));
  }

  private Path file(String name) {
    return root.resolve("etc").resolve(name);
  }

  private String text(String name) throws IOException {
    try {
      return FileText.of(ReadLimit.DEFAULT.readBytes(file(name))).text();
    } catch (NoSuchFileException none) {
      return "";
    }
  }

  private Object dns() throws IOException {
    Map<String, Object> out = new LinkedHashMap<>();
    int servers = 0;
    for (String line : text("resolv.conf").lines().toList()) {
      String[] words = line.strip().split("\\s+", 2);
      if (words.length < 2) {
        continue;
      }
      if (words[0].equals("nameserver") && servers < SERVERS) {
        out.put("dns" + ++servers, words[1]);
      } else if (words[0].equals("search") || words[0].equals("domain")) {
        out.put("search", words[1]);
      }
    }
    return out;
  }

  /** What else stands in the file, options for example, stays. */
  private @Nullable Object changeDns(Call call) throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add("search " + call.string("search"));
    for (int i = 1; i <= SERVERS; i++) {
      call.optional("dns" + i).ifPresent(server -> lines.add("nameserver " + server));
    }
    if (lines.size() == 1) {
      throw ApiException.parameter("dns1", "a host needs a name server");
    }
    text("resolv.conf")
        .lines()
        .filter(line -> !line.strip().matches("(nameserver|search|domain)\\s.*"))
        .forEach(lines::add);
    replace("resolv.conf", String.join("\n", lines) + "\n");
    return null;
  }

  private Object hosts() throws IOException {
    String text = text("hosts");
    return Map.of("data", text, "digest", TextDigest.of(text));
  }

  private @Nullable Object changeHosts(Call call) throws IOException {
    Optional<String> seen = call.optional("digest");
    if (seen.isPresent()) {
      TextDigest.require(seen, text("hosts"));
    }
    String data = call.string("data").replace("\r\n", "\n");
    replace("hosts", data.endsWith("\n") ? data : data + "\n");
    return null;
  }

  /** In place: containers and resolvconf hold these files by links and mounts. */
  private void replace(String name, String text) throws IOException {
    Files.writeString(file(name), text);
  }

  private @Nullable Object changeTimeZone(Call call) throws IOException, InterruptedException {
    String zone = call.string("timezone");
    if (!Files.isRegularFile(root.resolve("usr/share/zoneinfo").resolve(zone))) {
      throw ApiException.parameter("timezone", "there is no time zone '" + zone + "'");
    }
    var unused = host.run(List.of("timedatectl", "set-timezone", zone));
    return null;
  }

  /** systemd stops the guests with the unit quorate-guests, and HA does what its policy says. */
  private @Nullable Object power(Call call) throws IOException, InterruptedException {
    String how = call.string("command").equals("reboot") ? "reboot" : "poweroff";
    var unused = host.run(List.of("systemctl", "--no-block", how));
    return null;
  }
}
