package org.quorate.container.config;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.guest.Startup;
import org.quorate.guest.config.OptionKind;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;
import org.quorate.storage.VolumeId;

/**
 * An option of a container, as Proxmox VE 9 names it. The one table behind validation, the API's
 * schema and the JSON types of answers. Source: pct.conf(5).
 *
 * @param name the key; for a family ({@code net0}, {@code net1}, …) without its number
 * @param family how many numbered keys there are; 0 for a single key
 * @param kind {@code Notes} for the values that may hold control characters, {@code description}
 *     and {@code env}; {@code Text} for all structured values
 */
public record ContainerOption(String name, int family, OptionKind kind) {
  public static final String DESCRIPTION = "description";

  private static final String NUMBER = "0|[1-9][0-9]{0,2}";
  private static final Pattern FAMILY_KEY = Pattern.compile("([a-z]+)(" + NUMBER + ")");
  private static final Pattern LABEL =
      Pattern.compile("[A-Za-z0-9](?:[A-Za-z0-9-]{0,61}[A-Za-z0-9])?");
  private static final int MAX_DNS_NAME = 255;
  private static final int MAX_CPUS = 8192;

  private static final List<ContainerOption> ALL = table();
  private static final Map<String, ContainerOption> BY_NAME =
      ALL.stream().collect(Collectors.toUnmodifiableMap(ContainerOption::name, option -> option));

  /** All options, in alphabetical order. */
  public static List<ContainerOption> all() {
    return ALL;
  }

  /** The option a key belongs to: {@code net3} to the family {@code net}. */
  public static Optional<ContainerOption> of(String key) {
    var numbered = FAMILY_KEY.matcher(key);
    return numbered.matches()
        ? Optional.ofNullable(BY_NAME.get(numbered.group(1)))
            .filter(option -> Integer.parseInt(numbered.group(2)) < option.family)
        : Optional.ofNullable(BY_NAME.get(key)).filter(option -> option.family == 0);
  }

  /** As {@link #of}; throws {@link InvalidInput} for an unknown key. */
  public static ContainerOption require(String key) {
    return of(key)
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "ct.option.unknown", "'{key}' is not a container option", Quoted.of(key))));
  }

  /** A regular expression for the keys of this option. */
  public String keys() {
    return family == 0 ? name : name + "(?:" + NUMBER + ")";
  }

  /** Whether setting this value removes the option: clients send {@code features=} for none. */
  public static boolean isRemoval(String key, String value) {
    return value.isBlank()
        && List.of(
                Features.KEY,
                Environment.KEY,
                "entrypoint",
                "hookscript",
                "nameserver",
                "searchdomain",
                "startup",
                "tags",
                "timezone")
            .contains(key);
  }

  /**
   * A new value in its stored form; empty text if it {@linkplain #isRemoval removes the option}.
   *
   * @throws InvalidInput naming the option, if the key is unknown or the value is invalid
   */
  public static String normal(String key, String value) {
    ContainerOption option = require(key);
    if (isRemoval(key, value)) {
      return "";
    }
    if (value.length() > OptionKind.MAX_LENGTH) {
      throw new InvalidInput(
          Message.of(
              "option.too-long",
              "option '{key}' is longer than {max} characters",
              key,
              OptionKind.MAX_LENGTH));
    }
    if (!(option.kind instanceof OptionKind.Text(String regex))) {
      String plain = option.kind.normal(key, value);
      if (key.equals("cpulimit")
          && new BigDecimal(plain).compareTo(BigDecimal.valueOf(MAX_CPUS)) > 0) {
        throw wrong(
            key, value, Message.of("ct.use.number", "use a number from 0 to {max}", MAX_CPUS));
      }
      return key.equals(Environment.KEY) ? String.join("\0", Environment.parse(plain)) : plain;
    }
    String text = value.strip();
    if (!text.matches(regex) || text.chars().anyMatch(Character::isISOControl)) {
      throw wrong(
          key,
          value,
          Message.of("option.use.format", "see the option's format in the documentation"));
    }
    return option.structured(key, text);
  }

  private String structured(String key, String text) {
    return switch (name) {
      case "rootfs", "mp" -> MountPoint.parse(key, text).normal().toString();
      case "net" -> ContainerNet.parse(key, text).normal().toString();
      case "unused" -> VolumeId.parse(text.replaceFirst("^volume=", "")).toString();
      case "hookscript" -> VolumeId.parse(text).toString();
      case "dev" -> {
        Device.parse(key, text);
        yield only(key, PropertyString.parse(text, "path"), Device.KNOWN);
      }
      case "features" -> {
        Features.parse(text);
        yield only(key, Features.properties(text), Features.KNOWN);
      }
      case "startup" -> {
        Startup.parse(text);
        yield text;
      }
      case "hostname" -> {
        if (!isDnsName(text)) {
          throw wrong(
              key,
              text,
              Message.of("ct.use.hostname", "use a DNS name of letters, digits, '-' and '.'"));
        }
        yield text;
      }
      case "searchdomain" ->
          list(key, text, ContainerOption::isDnsName, Message.of("ct.use.list.names", "DNS names"));
      case "nameserver" ->
          list(
              key,
              text,
              ContainerOption::isNameServer,
              Message.of("ct.use.list.addresses", "IP addresses"));
      default -> text;
    };
  }

  /** The words of a list such as {@code nameserver}. */
  static List<String> words(String text) {
    return Pattern.compile("[,;\\s]+").splitAsStream(text).filter(word -> !word.isEmpty()).toList();
  }

  static boolean isDnsName(String text) {
    return text.length() <= MAX_DNS_NAME
        && List.of(text.replaceFirst("\\.$", "").split("\\.", -1)).stream()
            .allMatch(LABEL.asMatchPredicate());
  }

  static boolean isNameServer(String text) {
    return Addresses.is(text, false)
        || Addresses.is(text.replaceFirst("%[A-Za-z0-9_.-]{1,15}$", ""), true);
  }

  private static String only(String key, PropertyString given, List<String> known) {
    new Properties(key, given).requireOnly(known);
    return given.toString();
  }

  private static String list(String key, String text, Predicate<String> valid, Message what) {
    if (words(text).isEmpty() || !words(text).stream().allMatch(valid)) {
      throw wrong(key, text, Message.of("ct.use.list", "use {items} separated by spaces", what));
    }
    return String.join(" ", words(text));
  }

  private static InvalidInput wrong(String key, String value, Message remedy) {
    return new InvalidInput(
        Message.of(
            "option.wrong-value",
            "option '{key}' cannot be '{value}': {remedy}",
            key,
            Quoted.of(value),
            remedy));
  }

  private static List<ContainerOption> table() {
    List<ContainerOption> all = new ArrayList<>();
    OptionKind text = new OptionKind.Text("[^\\p{Cntrl}]+");
    for (String name :
        List.of("console", "debug", "onboot", "protection", "template", "unprivileged")) {
      all.add(new ContainerOption(name, 0, new OptionKind.Bool()));
    }
    for (String name :
        List.of(
            "entrypoint",
            "features",
            "hookscript",
            "hostname",
            "nameserver",
            "rootfs",
            "searchdomain",
            "startup",
            "tags")) {
      all.add(new ContainerOption(name, 0, text));
    }
    all.add(
        new ContainerOption(
            "timezone",
            0,
            new OptionKind.Text("[A-Za-z0-9_+-]{1,64}(?:/[A-Za-z0-9_+-]{1,64}){0,3}")));
    all.add(new ContainerOption(DESCRIPTION, 0, new OptionKind.Notes()));
    all.add(new ContainerOption(Environment.KEY, 0, new OptionKind.Notes()));
    all.add(new ContainerOption("cores", 0, new OptionKind.Whole(1, MAX_CPUS)));
    all.add(new ContainerOption("cpulimit", 0, new OptionKind.Real()));
    all.add(new ContainerOption("cpuunits", 0, new OptionKind.Whole(0, 500_000)));
    all.add(new ContainerOption("memory", 0, new OptionKind.Whole(16, Integer.MAX_VALUE)));
    all.add(new ContainerOption("swap", 0, new OptionKind.Whole(0, Integer.MAX_VALUE)));
    all.add(new ContainerOption("tty", 0, new OptionKind.Whole(0, 6)));
    all.add(choice("arch", "amd64 i386 arm64 armhf riscv32 riscv64"));
    all.add(choice("cmode", "shell console tty"));
    all.add(
        choice(
            "lock",
            "backup create destroyed disk fstrim migrate migrated mounted replica rollback snapshot snapshot-delete switchover"));
    all.add(
        choice(
            "ostype",
            "debian devuan ubuntu centos fedora opensuse archlinux alpine gentoo nixos unmanaged"));
    all.add(new ContainerOption("dev", 256, text));
    all.add(new ContainerOption("mp", 256, text));
    all.add(new ContainerOption("net", 32, text));
    all.add(new ContainerOption("unused", 256, text));
    all.sort(Comparator.comparing(ContainerOption::name));
    return List.copyOf(all);
  }

  private static ContainerOption choice(String name, String words) {
    return new ContainerOption(name, 0, new OptionKind.Choice(List.of(words.split(" "))));
  }
}
