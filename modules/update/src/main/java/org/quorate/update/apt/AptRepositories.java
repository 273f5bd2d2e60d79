package org.quorate.update.apt;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.List;

/**
 * A node's repositories in the API. Clients expect the last three lists, which are always empty.
 */
public record AptRepositories(
    String digest,
    List<AptFile> files,
    List<String> errors,
    List<String> infos,
    List<String> standardRepos) {
  /**
   * @param fileType {@code list} or {@code sources}
   */
  public record AptFile(String path, String fileType, List<AptRepository> repositories) {}

  /** A line or a stanza. */
  public record AptRepository(
      @JsonProperty("FileType") String fileType,
      @JsonProperty("Enabled") boolean enabled,
      @JsonProperty("Types") List<String> types,
      @JsonProperty("URIs") List<String> uris,
      @JsonProperty("Suites") List<String> suites,
      @JsonProperty("Components") List<String> components,
      @JsonProperty("Options") List<AptOption> options) {}

  /** Any further field. */
  public record AptOption(
      @JsonProperty("Key") String key, @JsonProperty("Values") List<String> values) {}
}
