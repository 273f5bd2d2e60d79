package org.quorate.cli.pvenode;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.api.Verb;
import org.quorate.api.local.CommandSession;
import org.quorate.cli.schema.ApiCommand;
import org.quorate.cli.schema.InputLine;
import org.quorate.cli.schema.TaskFollower;
import org.quorate.cluster.acme.AcmeDirectory;
import org.quorate.cluster.acme.client.AcmeMetadata;
import org.quorate.model.InvalidInput;
import org.quorate.model.json.JsonData;

/** {@code pvenode acme account register}: asks for what the CA needs and the options omit. */
record AccountRegistration(CommandSession session) implements ApiCommand.Caller {
  @Override
  public int call(Map<String, String> typed, String path) throws IOException, InterruptedException {
    Map<String, String> parameters = new LinkedHashMap<>(typed);
    if (!parameters.containsKey("contact")) {
      String only = parameters.remove("name");
      if (only == null || !only.contains("@")) {
        throw new InvalidInput(
            "an email address is required: use 'pvenode acme account register [NAME] CONTACT'");
      }
      parameters.put("contact", only);
    }
    String directory = typed.containsKey("directory") ? typed.get("directory") : chooseDirectory();
    parameters.put("directory", directory);
    AcmeMetadata meta =
        JsonData.read(
            session.calls().call(Verb.GET, "/cluster/acme/meta", Map.of("directory", directory)),
            AcmeMetadata.class);
    String terms = meta.termsOfService();
    if (terms != null && !parameters.containsKey("tos_url")) {
      if (!ask("Terms of service: " + terms + "\nDo you accept them? [y/N] ")
          .matches("(?i)y|yes")) {
        throw new InvalidInput(
            "the terms of service were not accepted: answer y, or pass their URL with --tos_url");
      }
      parameters.put("tos_url", terms);
    }
    if (meta.externalAccountRequired() && !parameters.containsKey("eab-kid")) {
      parameters.put("eab-kid", ask("The CA requires an external account binding.\nKey ID: "));
    }
    if (parameters.containsKey("eab-kid")) {
      parameters.put("eab-hmac-key", session.secret("HMAC key: ").strip());
    }
    return TaskFollower.show(session, session.calls().call(Verb.POST, path, parameters));
  }

  private String chooseDirectory() throws IOException {
    List<AcmeDirectory> known = AcmeDirectory.KNOWN;
    for (int i = 0; i < known.size(); i++) {
      session.err().println(i + ") " + known.get(i).name() + " (" + known.get(i).url() + ")");
    }
    String answer = ask(known.size() + ") Another CA\nDirectory: ");
    if (!answer.matches("[0-" + known.size() + "]")) {
      throw new InvalidInput("no directory was chosen: enter its number, or use --directory URL");
    }
    int choice = Integer.parseInt(answer);
    return choice < known.size() ? known.get(choice).url() : ask("URL: ");
  }

  private String ask(String prompt) throws IOException {
    session.err().print(prompt);
    session.err().flush();
    return InputLine.read(session);
  }
}
