package org.quorate.api;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.io.ReadLimit;

/** The methods that clients of Proxmox VE 9.2 know, whether they are answered here or not. */
public final class KnownMethods {
  /** The areas outside Quorate's scope, and what covers them instead. */
  private static final Map<String, Message> ELSEWHERE =
      Map.ofEntries(
          Map.entry(
              "backup-server",
              Message.of(
                  "unsupported.backup-server",
                  "Quorate does not support Proxmox Backup Server; use a storage of type datastore for incremental backups")),
          Map.entry(
              "dbus-vmstate",
              Message.of(
                  "unsupported.dbus-vmstate",
                  "Quorate migrates connection state without a D-Bus helper")),
          Map.entry(
              "other-clusters",
              Message.of(
                  "unsupported.migration-tunnel",
                  "Quorate receives guests only from other Quorate clusters; use backup and restore for those of Proxmox VE")),
          Map.entry(
              "lxc-screens",
              Message.of(
                  "unsupported.container-vnc",
                  "a container's console is not available over VNC; use termproxy")),
          Map.entry(
              "pictures",
              Message.of(
                  "unsupported.graph-images",
                  "Quorate does not render graph images; use 'rrddata' for the metrics, or the web console for charts")),
          Map.entry(
              "screens",
              Message.of(
                  "unsupported.shell-vnc",
                  "the node shell is not available over VNC; use termproxy")),
          Map.entry(
              "sdn",
              Message.of(
                  "unsupported.sdn",
                  "Quorate does not support SDN; configure bridges on the hosts")),
          Map.entry(
              "spice",
              Message.of("unsupported.spice", "Quorate provides consoles over VNC, not SPICE")),
          Map.entry(
              "subscription",
              Message.of("unsupported.subscription", "Quorate does not use subscriptions")),
          Map.entry(
              "templates",
              Message.of(
                  "unsupported.oci-registry",
                  "Quorate does not pull from OCI registries; export the image as an archive and upload it")));

  private static final List<Known> ALL = read();

  /**
   * One method.
   *
   * @param area what it is about: {@code access}, {@code qemu}, …
   * @param parameters names without the path's variables; a family ends in {@code [n]}
   */
  public record Known(String area, Verb verb, String path, List<String> parameters) {}

  private KnownMethods() {}

  /** All of them, by path. */
  public static List<Known> all() {
    return ALL;
  }

  /** Why Quorate has no methods of an area; empty when they belong to it. */
  public static Optional<Message> elsewhere(String area) {
    return Optional.ofNullable(ELSEWHERE.get(area));
  }

  /** Why a method is not implemented: a clause, or empty for an unknown method. */
  static Optional<Message> whyNot(Verb verb, List<String> path) {
    return ALL.stream()
        .filter(known -> known.verb() == verb)
        .filter(known -> PathTemplate.of(known.path()).match(path).isPresent())
        .findFirst()
        .map(known ->
            elsewhere(known.area())
                .orElse(Message.of("unsupported.not-yet", "Quorate does not support this yet")));
  }

  private static List<Known> read() {
    try (InputStream in = KnownMethods.class.getResourceAsStream("known-methods.tsv")) {
      String text =
          new String(
              ReadLimit.DEFAULT.readBytes(Objects.requireNonNull(in), "known-methods.tsv"),
              StandardCharsets.UTF_8);
      List<Known> known = new ArrayList<>();
      for (String line : text.lines().toList()) {
        String[] fields = line.split("\t", -1);
        List<String> parameters = fields[3].isEmpty() ? List.of() : List.of(fields[3].split(" "));
        known.add(new Known(fields[0], Verb.valueOf(fields[1]), fields[2], parameters));
      }
      return List.copyOf(known);
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }
}
