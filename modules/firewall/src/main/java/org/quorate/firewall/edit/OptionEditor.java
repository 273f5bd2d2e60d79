package org.quorate.firewall.edit;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallOption;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.OptionEdits;
import org.quorate.model.json.OptionValue;

/** The section {@code [OPTIONS]}. */
public record OptionEditor(FirewallStore store) {
  /** The options that the file sets, and {@code digest}. */
  public Map<String, OptionValue> read(FirewallPath path) throws IOException {
    Map<String, String> stored = store.read(path).options();
    Map<String, OptionValue> shown = new LinkedHashMap<>();
    stored.forEach((name, value) ->
        shown.put(
            name,
            OptionValue.of(
                value.matches("[0-9]{1,18}") && !isText(path, name)
                    ? Long.valueOf(value)
                    : value)));
    shown.put("digest", OptionValue.of(EditRequest.digestOf(stored)));
    return shown;
  }

  private static boolean isText(FirewallPath path, String name) {
    return FirewallOption.find(path.kind(), name).orElseThrow().type() == FirewallOption.Type.TEXT;
  }

  /** Parameters that are no options of the file are skipped. */
  public void update(EditRequest request, Map<String, String> parameters, List<String> deleted) {
    store.edit(
        request,
        file -> {
          request.requireUnchanged(file.options());
          FirewallFile changed = file;
          for (String name : deleted) {
            changed = OptionEdits.delete(changed, name);
          }
          for (FirewallOption option : FirewallOption.of(file.path().kind())) {
            String value = parameters.get(option.name());
            if (value != null) {
              changed = OptionEdits.set(changed, option.name(), value);
            }
          }
          return changed;
        });
  }
}
