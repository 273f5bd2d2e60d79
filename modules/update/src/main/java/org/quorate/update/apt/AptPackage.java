package org.quorate.update.apt;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A package in the API. Only the list of installed versions has the last two fields. */
public record AptPackage(
    @JsonProperty("Package") String name,
    @JsonProperty("Title") String title,
    @JsonProperty("Description") String description,
    @JsonProperty("OldVersion") Optional<String> oldVersion,
    @JsonProperty("Version") String version,
    @JsonProperty("Origin") String origin,
    @JsonProperty("Arch") String arch,
    @JsonProperty("Priority") String priority,
    @JsonProperty("Section") String section,
    @JsonProperty("CurrentState") @Nullable String currentState,
    @JsonProperty("RunningKernel") @Nullable String runningKernel) {}
