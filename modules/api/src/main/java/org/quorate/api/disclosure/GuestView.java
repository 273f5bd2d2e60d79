package org.quorate.api.disclosure;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.api.Call;
import org.quorate.model.Secret;
import org.quorate.model.config.OptionLine;

/** What a caller who may read a VM's configuration is shown of it: never the password's hash. */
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
