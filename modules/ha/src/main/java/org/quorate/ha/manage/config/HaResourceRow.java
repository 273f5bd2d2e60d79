package org.quorate.ha.manage.config;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import java.util.Map;
import org.quorate.model.json.OptionValue;

/**
 * An HA resource as it is configured.
 *
 * @param settings those that are written, also unknown and invalid ones; a valid number or flag is
 *     a number
 */
public record HaResourceRow(
    String sid,
    String type,
    String state,
    @JsonAnyGetter @JsonAnySetter Map<String, OptionValue> settings,
    String digest) {}
