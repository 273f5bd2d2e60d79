package org.quorate.firewall.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;

/** The kernel settings of a ruleset. Not thread-safe. */
final class FirewallSysctls {
  private static final Path ROOT = Path.of("/proc/sys");
  private static final String BRIDGE = "net/bridge/";

  /** The values from before this process changed them, until they are restored. */
  private final Map<String, String> original = new HashMap<>();

  static boolean hasBridgeNetfilter() {
    return Files.isDirectory(ROOT.resolve(BRIDGE));
  }

  /** Sets those without which the rules would drop all packets of guests. */
  void prepare(Map<String, Long> wanted) throws IOException {
    for (var setting : wanted.entrySet()) {
      if (setting.getKey().startsWith(BRIDGE)) {
        set(setting.getKey(), setting.getValue().toString());
      }
    }
  }

  /** Fails if {@link #prepare} would, as with a read-only {@code /proc/sys}. Changes nothing. */
  static void requirePreparable(Map<String, Long> wanted) throws IOException {
    for (var setting : wanted.entrySet()) {
      String name = setting.getKey();
      if (!arePrepared(Map.of(name, setting.getValue())) && !Files.isWritable(ROOT.resolve(name))) {
        throw new ExplainedIOException(
            Message.of(
                "nftables.bridge-sysctl",
                "cannot filter on bridges: {name} must be {value}, and is not writable. Set it, or load the kernel module nf_conntrack_bridge.",
                name.replace('/', '.'),
                setting.getValue()));
      }
    }
  }

  /** Whether those of {@link #prepare} still have their values; false if one is unreadable. */
  static boolean arePrepared(Map<String, Long> wanted) {
    try {
      for (var setting : wanted.entrySet()) {
        if (setting.getKey().startsWith(BRIDGE)
            && !read(setting.getKey()).equals(setting.getValue().toString())) {
          return false;
        }
      }
      return true;
    } catch (IOException unreadable) {
      return false; // the next load reports it
    }
  }

  /** Sets all, restores those that are no longer wanted, and returns the failures. */
  List<Message> apply(Map<String, Long> wanted) {
    Map<String, String> values = new TreeMap<>(original);
    wanted.forEach((name, value) -> values.put(name, value.toString()));
    List<Message> failures = new ArrayList<>();
    values.forEach((name, value) -> {
      try {
        set(name, value);
      } catch (IOException refused) {
        failures.add(
            Message.of(
                "nftables.sysctl",
                "cannot set {name} to {value}: {reason}",
                name.replace('/', '.'),
                value,
                ErrorText.reason(refused)));
      }
    });
    original.keySet().retainAll(wanted.keySet());
    return failures;
  }

  private static String read(String name) throws IOException {
    return ReadLimit.DEFAULT.readString(ROOT.resolve(name)).strip();
  }

  private void set(String name, String value) throws IOException {
    String before = read(name);
    if (!before.equals(value)) {
      Files.writeString(ROOT.resolve(name), value, StandardOpenOption.WRITE);
      original.putIfAbsent(name, before);
    }
  }
}
