package org.quorate.dist;

import java.util.List;

/** The released versions. Each has a directory in the resources' {@code released/}. */
public final class Releases {
  /** Oldest first. The preview is the commit 406ebfb89. */
  public static final List<String> ALL =
      List.of("0.1.0", "0.2.0", "0.3.0", "0.4.0-preview", "0.4.0");

  private Releases() {}

  /** This release and the later ones. */
  public static List<String> since(String first) {
    return ALL.subList(ALL.indexOf(first), ALL.size());
  }
}
