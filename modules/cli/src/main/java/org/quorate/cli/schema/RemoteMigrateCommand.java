package org.quorate.cli.schema;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;

/** {@code remote-migrate} of qm and pct, whose optional argument precedes a required one. */
public final class RemoteMigrateCommand {
  private static final String TARGET_ID = "target-vmid";
  private static final String ENDPOINT = "target-endpoint";

  private RemoteMigrateCommand() {}

  public static ApiCommand of(GuestType type, CommandSession session) {
    String command = type.command("remote-migrate", new VmId(type == GuestType.VM ? 100 : 200));
    return ApiCommand.of(
            "remote-migrate",
            Verb.POST,
            "/nodes/{node}/" + type.apiName() + "/{vmid}/remote_migrate")
        .arguments("vmid", TARGET_ID, ENDPOINT)
        .eitherWay(TARGET_ID)
        .eitherWay(ENDPOINT)
        .asked(ENDPOINT)
        .calling((given, path) ->
            TaskFollower.show(
                session, session.calls().call(Verb.POST, path, parameters(given, session))))
        .example(command + (type == GuestType.VM ? " site-b --online" : " site-b --restart"))
        .example(command + " 300 - --target-storage tank --target-bridge vmbr0 < endpoint.txt");
  }

  private static Map<String, String> parameters(Map<String, String> given, CommandSession session)
      throws IOException {
    Map<String, String> parameters = new LinkedHashMap<>(given);
    String second = given.get(TARGET_ID);
    if (second != null && !second.matches("[0-9]+") && !given.containsKey(ENDPOINT)) {
      parameters.put(ENDPOINT, second);
      parameters.remove(TARGET_ID);
    } else if (second != null && second.contains("=")) { // the API's refusal would show the secret
      throw new InvalidInput("the target VMID must precede the endpoint");
    }
    if ("-".equals(parameters.get(ENDPOINT))) {
      parameters.put(ENDPOINT, session.secret("Endpoint: ").strip());
    }
    return parameters;
  }
}
