package org.quorate.host.network;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/** Stages changes of network interfaces, one at a time. {@link NetworkReload} applies them. */
public final class NetworkEditor {

  private final NetworkFiles files;

  public NetworkEditor(NetworkFiles files) {
    this.files = files;
  }

  /** Stages a new interface. The settings have their names in the API. */
  public synchronized void create(String name, Map<String, String> settings) throws IOException {
    String text = files.text();
    if (InterfacesText.parse(files.withIncluded(text)).has(name)) {
      throw Refused.parameter(
          "iface", Message.of("host.network.exists", "interface already exists"));
    }
    update(name, settings, List.of());
  }

  /** Stages a change; an empty value removes its setting too. */
  public synchronized void update(String name, Map<String, String> settings, List<String> deleted)
      throws IOException {
    String text = files.text();
    String included = included(text, name);
    stage(
        text,
        InterfaceChange.of(name, settings, deleted).applied(InterfacesText.parse(text), included));
  }

  public synchronized void remove(String name) throws IOException {
    String text = files.text();
    var unused = included(text, name);
    InterfacesText parsed = InterfacesText.parse(text);
    if (!parsed.has(name)) {
      throw ObjectKind.INTERFACE.missing(name);
    }
    stage(text, parsed.without(name));
  }

  /**
   * The text of the included files.
   *
   * @throws Refused if one of them configures the interface, since it would keep its settings
   */
  private String included(String text, String name) {
    Map<Path, String> included = files.included(text);
    included.forEach((file, content) -> {
      if (InterfacesText.parse(content).has(name)) {
        throw new Refused(
            Message.of(
                "host.network.included",
                "cannot change interface '{iface}': it is configured in {file}. Edit that file, and run 'ifreload -a'",
                Quoted.of(name),
                Quoted.of(file.toString())));
      }
    });
    return String.join("\n\n", included.values());
  }

  /** Keeps the blank lines at the end of the file. */
  private void stage(String before, InterfacesText after) throws IOException {
    if (!after.text().equals(InterfacesText.parse(before).text())) {
      long ends = before.substring(before.stripTrailing().length()).lines().count();
      files.prepare(after.text() + "\n".repeat((int) Math.max(0, ends - 1)));
    }
  }

  /** Discards the staged changes. */
  public synchronized void revert() throws IOException {
    files.discard();
  }
}
