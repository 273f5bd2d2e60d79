package org.quorate.api.host;

/** The versions that clients see: that of the compatible Proxmox VE API, and Quorate's own. */
public final class ProductVersion {
  public static final String RELEASE = "9.2";
  public static final String VERSION = "9.2.3";

  /** Quorate's own version, as in {@code pom.xml}; {@code ReleasesTest} compares them. */
  public static final String QUORATE = "0.5.0-SNAPSHOT";

  /** Identifies the origin of the build. Scripts split {@code pveversion} at slashes and spaces. */
  public static final String REPOSITORY = "quorate-" + QUORATE;

  private ProductVersion() {}

  public record ApiVersion(String version, String release, String repoid) {}

  public static ApiVersion row() {
    return new ApiVersion(VERSION, RELEASE, REPOSITORY);
  }
}
