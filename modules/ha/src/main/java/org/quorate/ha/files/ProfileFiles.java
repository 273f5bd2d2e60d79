package org.quorate.ha.files;

import java.io.IOException;
import java.util.Map;
import org.quorate.ha.profile.ProfileSettings;
import org.quorate.ha.profile.RingFacts;
import org.quorate.model.config.PropertyString;

/** The files that determine the HA timing profile. */
public final class ProfileFiles {
  /** The file for settings that Proxmox VE's files do not support. */
  public static final String QUORATE = "quorate.cfg";

  private static final String COROSYNC = "corosync.conf";
  private static final ParseCache<String, RingFacts> RING = new ParseCache<>();

  private final HaFiles files;

  public ProfileFiles(HaFiles files) {
    this.files = files;
  }

  /**
   * The line {@code ha} of {@code quorate.cfg}.
   *
   * @throws org.quorate.model.InvalidInput naming what is wrong in it
   */
  public ProfileSettings settings() throws IOException {
    return ProfileSettings.of(line());
  }

  /** The raw settings, including unknown ones. */
  Map<String, String> line() throws IOException {
    return files
        .line(QUORATE, "ha")
        .map(text -> PropertyString.parse(text, "profile").asMap())
        .orElse(Map.of());
  }

  public RingFacts ring() throws IOException {
    return RING.of(files.tree().read(COROSYNC).orElse(""), RingFacts::of);
  }
}
