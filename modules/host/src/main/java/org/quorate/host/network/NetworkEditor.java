package org.quorate.host.network;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;

/** Stages changes of network interfaces, one at a time. {@link NetworkReload} applies them. */
public final class NetworkEditor {

  private final NetworkFiles files;

  public NetworkEditor(NetworkFiles files) {
    this.files = files;
  }

  /** Stages a new interface. The settings have their names in the API. */
  public synchronized void create(String name, Map<String, String> settings) throws IOException {
    InterfacesText text = InterfacesText.parse(files.text());
    if (text.has(name)) {
      throw Refused.parameter("iface", "interface already exists");
    }
    files.prepare(InterfaceChange.of(name, settings, List.of()).applied(text).text());
  }

  public synchronized void update(String name, Map<String, String> settings, List<String> deleted)
      throws IOException {
    InterfacesText text = InterfacesText.parse(files.text());
    files.prepare(InterfaceChange.of(name, settings, deleted).applied(text).text());
  }

  public synchronized void remove(String name) throws IOException {
    InterfacesText text = InterfacesText.parse(files.text());
    if (!text.has(name)) {
      throw ObjectKind.INTERFACE.missing(name);
    }
    files.prepare(text.without(name).text());
  }

  /** Discards the staged changes. */
  public synchronized void revert() throws IOException {
    files.discard();
  }
}
