package org.quorate.api;

import java.io.IOException;
import java.nio.file.Files;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.testing.SharedData;

/** The parameters' default values in the API reference. Without it, a test is skipped. */
public final class SpecifiedDefaults {
  /** A parameter with a default that is a value, and not prose. */
  private static final Pattern DEFAULT = Pattern.compile("([\\w-]+):.*:default=([^ ]+)");

  private final Map<String, Map<String, String>> byMethod = new HashMap<>();

  public SpecifiedDefaults() throws IOException {
    List<String> lines = Files.readAllLines(SharedData.path("spec/api-endpoints.tsv"));
    for (String line : lines.subList(1, lines.size())) {
      String[] fields = line.split("\t", -1);
      Map<String, String> defaults = new TreeMap<>();
      for (String parameter : fields[4].split("; ", -1)) {
        Matcher one = DEFAULT.matcher(parameter);
        if (one.matches() && !fields[1].contains("{" + one.group(1) + "}")) {
          defaults.put(one.group(1), one.group(2));
        }
      }
      byMethod.put(fields[2] + " " + PathTemplate.shape(fields[1]), defaults);
    }
  }

  public Map<String, String> of(Method method) {
    return byMethod.getOrDefault(method.verb() + " " + PathTemplate.shape(method.path()), Map.of());
  }
}
