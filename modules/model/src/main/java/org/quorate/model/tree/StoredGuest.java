package org.quorate.model.tree;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileText;
import org.quorate.model.config.GuestConfig;

/**
 * One version of a guest's configuration file, with the facts that readers have derived from it.
 * Thread-safe.
 */
public final class StoredGuest {
  /**
   * Something that follows from a guest's file and its path alone, and is therefore derived once
   * for each version. Its instance is its key, so it must be a constant.
   *
   * @param <T> immutable
   */
  @FunctionalInterface
  public interface Fact<T> {
    T of(StoredGuest guest) throws IOException;
  }

  /** A {@link Fact} that also depends on an immutable input; it is kept for the last one. */
  @FunctionalInterface
  public interface DependentFact<I, T> {
    T of(StoredGuest guest, I input) throws IOException;
  }

  private record Dependent(Object input, Object value) {}

  record Place(NodeName node, GuestType type, VmId id) {
    String path() {
      return type.configPath(node, id);
    }
  }

  private final Tree tree;
  private final Place place;
  private final ServiceId service;
  private final GuestConfig config;

  /** Null if the cache had no room for it. */
  private final byte @Nullable [] content;

  private final Map<Object, Object> facts = new ConcurrentHashMap<>(4);

  StoredGuest(Tree tree, Place place, byte[] content, boolean keepContent) {
    this.tree = tree;
    this.place = place;
    this.service = place.type().service(place.id());
    this.config = GuestConfig.parse(FileText.of(content).text());
    this.content = keepContent ? content : null;
  }

  public NodeName node() {
    return place.node();
  }

  public GuestType type() {
    return place.type();
  }

  public VmId id() {
    return place.id();
  }

  public ServiceId service() {
    return service;
  }

  /** Relative to {@code /etc/pve}. */
  public String path() {
    return place.path();
  }

  public GuestConfig config() {
    return config;
  }

  /**
   * The whole file, with its snapshots. One that was not kept is read again, so it may be newer, or
   * empty if the guest has left.
   */
  public FileText file() throws IOException {
    return FileText.of(content != null ? content : tree.content(path()).orElse(new byte[0]));
  }

  @SuppressWarnings("unchecked") // each value was derived by its key
  public <T> T get(Fact<T> fact) throws IOException {
    T value = (T) facts.get(fact);
    if (value == null) {
      value = fact.of(this);
      facts.put(fact, value);
    }
    return value;
  }

  @SuppressWarnings("unchecked") // each value was derived by its key
  public <I, T> T get(DependentFact<I, T> fact, I input) throws IOException {
    if (facts.get(fact) instanceof Dependent last && last.input().equals(input)) {
      return (T) last.value();
    }
    T value = fact.of(this, input);
    facts.put(fact, new Dependent(input, value));
    return value;
  }

  int keptBytes() {
    return content == null ? 0 : content.length;
  }

  boolean hasContent(byte[] other) {
    return Arrays.equals(content, other);
  }
}
