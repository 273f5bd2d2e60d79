package org.quorate.api.qemu;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.json.OptionValue;
import org.quorate.vm.agent.AgentChannel;
import org.quorate.vm.agent.AgentOperations;
import org.quorate.vm.agent.GuestAgent;
import org.quorate.vm.runtime.GuestAgents;
import tools.jackson.core.type.TypeReference;

/** The guest agent's commands: queries, program execution and file transfer. */
final class AgentCommands {
  private static final String AUDIT = "VM.GuestAgent.Audit";
  private static final String FILE_SYSTEMS = "VM.GuestAgent.FileSystemMgmt";
  private static final String POWER = "VM.PowerMgmt";
  private static final String ALL = "VM.GuestAgent.Unrestricted";

  private static final String AGENT = QemuMethods.GUEST + "/agent";
  private static final int MAX_FILE = 16 << 20;

  /**
   * A command without arguments, named by the path; its protocol name has the prefix {@code
   * guest-}.
   */
  private record Simple(Verb verb, String name, String privilege) {}

  private static final List<Simple> SIMPLE =
      List.of(
          new Simple(Verb.POST, "fsfreeze-freeze", FILE_SYSTEMS),
          new Simple(Verb.POST, "fsfreeze-status", FILE_SYSTEMS),
          new Simple(Verb.POST, "fsfreeze-thaw", FILE_SYSTEMS),
          new Simple(Verb.POST, "fstrim", FILE_SYSTEMS),
          new Simple(Verb.GET, "get-fsinfo", AUDIT),
          new Simple(Verb.GET, "get-host-name", AUDIT),
          new Simple(Verb.GET, "get-memory-block-info", AUDIT),
          new Simple(Verb.GET, "get-memory-blocks", AUDIT),
          new Simple(Verb.GET, "get-osinfo", AUDIT),
          new Simple(Verb.GET, "get-time", AUDIT),
          new Simple(Verb.GET, "get-timezone", AUDIT),
          new Simple(Verb.GET, "get-users", AUDIT),
          new Simple(Verb.GET, "get-vcpus", AUDIT),
          new Simple(Verb.GET, "info", AUDIT),
          new Simple(Verb.GET, "network-get-interfaces", AUDIT),
          new Simple(Verb.POST, "shutdown", POWER),
          new Simple(Verb.POST, "suspend-disk", POWER),
          new Simple(Verb.POST, "suspend-hybrid", POWER),
          new Simple(Verb.POST, "suspend-ram", POWER));

  private final GuestAgents agents;

  AgentCommands(GuestAgents agents) {
    this.agents = agents;
  }

  List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(
        new Method(
            Verb.GET,
            AGENT,
            "List the guest agent commands.",
            Parameters.none(),
            Permission.anyUser(),
            call -> SIMPLE.stream().map(command -> Map.of("name", command.name())).toList()));
    methods.add(
        new Method(
            Verb.POST,
            AGENT,
            "Run a guest agent command.",
            Parameters.builder()
                .required(
                    "command",
                    Type.oneOf(
                        java.util.stream.Stream.concat(
                                SIMPLE.stream().map(Simple::name),
                                java.util.stream.Stream.of("ping"))
                            .sorted()
                            .toArray(String[]::new)),
                    "Guest agent command")
                .build(),
            may(ALL),
            Answering.with(
                AgentResult.class,
                call -> result(call, "guest-" + call.string("command"), Map.of()))));
    for (Simple command : SIMPLE) {
      methods.add(
          new Method(
              command.verb(),
              AGENT + "/" + command.name(),
              "Run the guest agent command " + command.name() + ".",
              Parameters.none(),
              command.name().equals("fsfreeze-status")
                  ? may(AUDIT, FILE_SYSTEMS, ALL)
                  : may(command.privilege(), ALL),
              Answering.with(
                  AgentResult.class, call -> result(call, "guest-" + command.name(), Map.of()))));
    }
    methods.addAll(programs());
    methods.addAll(files());
    return methods;
  }

  private List<Method> programs() {
    return List.of(
        new Method(
            Verb.POST,
            AGENT + "/exec",
            "Run a program in the guest.",
            Parameters.builder()
                .required("command", Type.LIST, "The program and its arguments, as a list")
                .optional("input-data", Type.text(64 << 10), "Data to pass to standard input")
                .build(),
            may(ALL),
            Answering.withAnswerOf(AgentProcess.class, this::exec)),
        new Method(
            Verb.GET,
            AGENT + "/exec-status",
            "Get the status of a program that was started in the guest.",
            Parameters.builder()
                .required("pid", Type.integer(1, Integer.MAX_VALUE), "PID returned by 'exec'")
                .build(),
            may(ALL),
            Answering.with(new TypeReference<Map<String, OptionValue>>() {}, this::execStatus)),
        new Method(
            Verb.POST,
            AGENT + "/set-user-password",
            "Set the password of a user in the guest.",
            Parameters.builder()
                .required("username", Type.text(1, 256), "User name")
                .required("password", Type.text(5, 1024), "The new password")
                .optional("crypted", Type.BOOLEAN, "The password is a crypt(3) hash")
                .build(),
            may(ALL),
            Answering.with(
                AgentResult.class,
                call ->
                    AgentResult.of(
                        agent(call)
                            .setPassword(
                                call.string("username"),
                                call.string("password"),
                                call.flag("crypted", false))))));
  }

  private List<Method> files() {
    return List.of(
        new Method(
            Verb.GET,
            AGENT + "/file-read",
            "Read a file in the guest, up to 16 MiB.",
            Parameters.builder()
                .required("file", Type.text(1, 4096), "File path in the guest")
                .optional("offset", Type.integer(0, Long.MAX_VALUE / 16), "Offset in bytes")
                .optional("count", Type.integer(1, MAX_FILE), "Bytes to read (default: 16 MiB)")
                .optional("decode", Type.BOOLEAN, "Decode the content; 0 returns it as Base64")
                .build(),
            may("VM.GuestAgent.FileRead", ALL),
            this::read),
        new Method(
            Verb.POST,
            AGENT + "/file-write",
            "Write a file in the guest.",
            Parameters.builder()
                .required("file", Type.text(1, 4096), "File path in the guest")
                .required("content", Type.text(60 << 10), "File content; Base64 if encode=0")
                .optional(
                    "encode",
                    Type.BOOLEAN,
                    "Encode the content as Base64; set to 0 if it is already encoded")
                .build(),
            may("VM.GuestAgent.FileWrite", ALL),
            this::write));
  }

  private AgentOperations agent(Call call) {
    return new AgentOperations((command, arguments) -> ask(call, command, arguments));
  }

  private Object exec(Call call) throws IOException, InterruptedException {
    List<String> words = call.list("command");
    if (words.isEmpty()) {
      throw ApiException.parameter(
          "command", Message.of("agent.no-program", "specify a program and its arguments"));
    }
    return agent(call).exec(words, call.optional("input-data"));
  }

  private Map<String, OptionValue> execStatus(Call call) throws IOException, InterruptedException {
    return OptionValue.ofAll(agent(call).execStatus(call.integer("pid", 0)));
  }

  private Object read(Call call) throws IOException, InterruptedException {
    long offset = call.optional("offset").map(Long::parseLong).orElse(0L);
    Map<String, Object> answer = new LinkedHashMap<>();
    agent(call)
        .readFile(call.string("file"), offset, call.integer("count", MAX_FILE))
        .ifPresent(part -> {
          answer.put("content", call.flag("decode", true) ? part.text() : part.base64());
          if (part.truncated()) {
            answer.put("truncated", 1);
          }
        });
    return answer;
  }

  private @Nullable Object write(Call call) throws IOException, InterruptedException {
    String content = call.string("content");
    agent(call)
        .writeFile(
            call.string("file"),
            call.flag("encode", true) ? AgentOperations.encode(content) : content);
    return null;
  }

  private AgentResult result(Call call, String command, Map<String, ?> arguments)
      throws IOException, InterruptedException {
    return AgentResult.of(ask(call, command, arguments));
  }

  private Object ask(Call call, String command, Map<String, ?> arguments)
      throws IOException, InterruptedException {

    try {
      return agents.ask(call.vmid(), command, arguments, AgentOperations.timeout(command));
    } catch (GuestAgent.CommandRejected no) {
      Message text =
          Message.of(
              "agent.refused",
              "the guest agent refused {command}: {cause}",
              command,
              ErrorText.message(no));
      // The request names the file, so the guest's words for a missing one stay.
      throw command.equals("guest-file-open")
          ? ApiException.remote(500, text, Map.of())
          : ApiException.failed(text);
    } catch (AgentChannel.Busy busy) {
      throw new ApiException(
          503,
          Message.of(
              "agent.busy",
              "QEMU guest agent is busy, the command was not sent: {cause}",
              ErrorText.message(busy)));
    } catch (IOException silent) {
      throw ApiException.failed(
          Message.of(
              "agent.not-running",
              "QEMU guest agent is not running: {cause} (install qemu-guest-agent in the guest and set 'agent' to 1)",
              ErrorText.message(silent)));
    }
  }

  private static Permission may(String... privileges) {
    return Permission.anyOn("/vms/{vmid}", privileges);
  }

  /** The guest agent's answer to the start of a program. */
  record AgentProcess(long pid) {}
}
