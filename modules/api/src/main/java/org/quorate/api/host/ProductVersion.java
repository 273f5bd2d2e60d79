package org.quorate.api.host;

import java.util.LinkedHashMap;
import java.util.Map;

/** The versions that clients see: that of the compatible Proxmox VE API, and Quorate's own. */
public final class ProductVersion {
  public static final String RELEASE = "9.2";
  public static final String VERSION = "9.2.3";

  /** Quorate's own version, as in {@code pom.xml}; {@code ReleasesTest} compares them. */
  public static final String QUORATE = "0.4.0-SNAPSHOT";

  /** Identifies the origin of the build. Scripts split {@code pveversion} at slashes and spaces. */
  public static final String REPOSITORY = "quorate-" + QUORATE;

  private ProductVersion() {}

  public static Map<String, Object> row() {
    Map<String, Object> out = new LinkedHashMap<>();
    out.put("version", VERSION);
    out.put("release", RELEASE);
    out.put("repoid", REPOSITORY);
    return out;
  }
}
