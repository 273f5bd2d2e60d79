package org.quorate.ha.impairment;

/**
 * Something that a node provides and guests depend on.
 *
 * @param name of the storage, bridge, device or resource; empty for the node itself
 */
public record Facility(ImpairmentKind kind, String name) implements Comparable<Facility> {
  public static Facility storage(String id) {
    return new Facility(ImpairmentKind.STORAGE, id);
  }

  public static Facility uplink(String bridge) {
    return new Facility(ImpairmentKind.UPLINK, bridge);
  }

  @Override
  public int compareTo(Facility other) {
    return kind == other.kind ? name.compareTo(other.name) : kind.compareTo(other.kind);
  }
}
