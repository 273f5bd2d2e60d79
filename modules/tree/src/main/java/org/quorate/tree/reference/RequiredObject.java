package org.quorate.tree.reference;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.tree.reference.NamedObject.Kind;

/**
 * An object of the cluster that a guest or a replica refers to. It is stored as JSON.
 *
 * @param kind the name of a {@link Kind}; a later release may add some
 * @param key the option that names it
 * @param current false if only a snapshot or an older recovery point does
 */
public record RequiredObject(String kind, String name, String key, boolean current) {
  private static final Pattern BRIDGE = Pattern.compile(EntryRules.property("bridge=([^,\\s]++)"));
  private static final Pattern SNIPPET =
      Pattern.compile(EntryRules.property("(?:\\w++=)?([\\w.-]++:snippets/[^,]++)"));

  public RequiredObject {
    Stream.of(kind, name, key).forEach(Objects::requireNonNull);
  }

  public static RequiredObject of(NamedObject object, String key, boolean current) {
    return new RequiredObject(object.kind().name(), object.name(), key, current);
  }

  /** Those of {@link ReferenceTable}, and the bridges and snippets, which no file defines. */
  public static List<RequiredObject> inGuest(GuestType type, VmId vmid, String config) {
    List<RequiredObject> found = new ArrayList<>();
    ReferenceTable.read(type.configPath(new NodeName("any"), vmid), config).references().stream()
        .filter(reference -> reference.line() > 0)
        .forEach(one -> found.add(of(one.target(), one.key(), isCurrent(one.entry()))));
    for (LocatedValue value : LocatedValue.inGuest(config)) {
      if (value.key().matches("net[0-9]+")) {
        found.addAll(named(Kind.BRIDGE, BRIDGE, value));
      } else if (value.key().matches("cicustom|hookscript")) {
        found.addAll(named(Kind.SNIPPET, SNIPPET, value));
      }
    }
    return found;
  }

  private static List<RequiredObject> named(Kind kind, Pattern names, LocatedValue value) {
    return names
        .matcher(value.text())
        .results()
        .map(name -> of(kind.named(name.group(1).strip()), value.key(), isCurrent(value.entry())))
        .toList();
  }

  private static boolean isCurrent(ConfigEntry entry) {
    return !entry.type().equals("snapshot");
  }

  /** Empty for an unknown kind. */
  public Optional<NamedObject> object() {
    return Stream.of(Kind.values())
        .filter(known -> known.name().equals(kind))
        .map(known -> known.named(name))
        .findAny();
  }

  public boolean is(NamedObject other) {
    return kind.equals(other.kind().name()) && name.equals(other.name());
  }
}
