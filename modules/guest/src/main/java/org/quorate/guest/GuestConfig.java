package org.quorate.guest;

import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.model.GuestType;
import org.quorate.model.config.Flag;

/** What the configuration of every type of guest has: options, snapshots and the file's text. */
public interface GuestConfig {
  GuestType type();

  /** The current options. */
  SortedMap<String, String> values();

  /** The content of the file. */
  byte[] bytes();

  /** The content of the file, decoded. */
  String text();

  /** The checksum with which a client detects a concurrent change. */
  String digest();

  /** The current value of an option; empty if it is not set. */
  Optional<String> get(String key);

  default boolean isTemplate() {
    return Flag.guards(get("template"));
  }

  /** The names of the snapshots. */
  List<String> snapshots();

  /** The options of a snapshot; empty if there is none of that name. */
  Optional<SortedMap<String, String>> snapshot(String name);
}
