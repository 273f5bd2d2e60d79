package org.quorate.api.disclosure;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.api.Call;
import org.quorate.container.config.Environment;
import org.quorate.model.Secret;
import org.quorate.model.config.OptionLine;
import org.quorate.model.json.OptionValue;

/**
 * What a caller who may read a guest's configuration is shown of it: never the password's hash, and
 * the values of a container's variables only if the caller may change them.
 */
public final class GuestView {
  private static final String PASSWORD = "cipassword";
  private static final Pattern HEADER = Pattern.compile("\\s*\\[[^\\]\\s]+]\\s*");

  /** The generated user data is indented JSON, with one property on each line. */
  private static final Pattern USER_DATA_PASSWORD =
      Pattern.compile("(?md)^( *\"password\" *: *)\".*\"");

  private GuestView() {}

  /** An option's value, for every caller. */
  public static String value(String key, String value) {
    return key.equals(PASSWORD) ? Secret.MASK : value;
  }

  /** The options of the call's guest. */
  public static Map<String, OptionValue> options(Call call, Map<String, OptionValue> stored) {
    Map<String, OptionValue> shown = new LinkedHashMap<>(stored);
    shown.replaceAll((key, value) -> option(call, key, value));
    return shown;
  }

  /** An option of the call's guest. Variables are how applications get their passwords. */
  public static OptionValue option(Call call, String key, OptionValue value) {
    if (!(key.equals(Environment.KEY) || key.equals("lxc"))
        || call.may("/vms/" + call.vmid(), "VM.Config.Options")) {
      return value;
    }
    return OptionValue.of(
        value.plain() instanceof List<?> lines
            ? lines.stream().map(GuestView::rawLine).toList()
            : withoutValues(value));
  }

  private static Object rawLine(Object line) {
    return line instanceof List<?> pair && pair.getFirst().toString().startsWith("lxc.environment")
        ? List.of(pair.getFirst(), withoutValues(pair.getLast()))
        : line;
  }

  private static String withoutValues(Object variables) {
    return variables.toString().replaceAll("=[^\0]*", "=" + Secret.MASK);
  }

  /** Whether a client sent back the mask that it was shown, which means "no change". */
  public static boolean isMask(String key, String value) {
    return key.equals(PASSWORD) && value.strip().equals(Secret.MASK);
  }

  /** The text of a configuration file, without lines that the config method does not show. */
  public static String text(Call call, String file) {
    return call.isRoot()
        ? file
        : file.lines()
            .flatMap(line -> line(line).stream())
            .map(line -> line + "\n")
            .collect(Collectors.joining());
  }

  private static Optional<String> line(String line) {
    if (OptionLine.isComment(line) || HEADER.matcher(line).matches()) {
      return Optional.of(line);
    }
    return OptionLine.read(line)
        .map(option -> option.key() + ": " + value(option.key(), option.value()));
  }

  /** Generated cloud-init data. root@pam gets the hash, to start a custom snippet from the dump. */
  public static String cloudInit(Call call, String generated) {
    return call.isRoot()
        ? generated
        : USER_DATA_PASSWORD.matcher(generated).replaceAll("$1\"" + Secret.MASK + "\"");
  }
}
