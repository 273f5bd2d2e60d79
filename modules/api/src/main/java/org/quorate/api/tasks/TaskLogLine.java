package org.quorate.api.tasks;

import com.fasterxml.jackson.annotation.JsonProperty;

/** A line of a task's log; the first has the number 1. */
public record TaskLogLine(@JsonProperty("n") long number, @JsonProperty("t") String text) {}
