package org.quorate.ha.manage.config;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.json.OptionValue;

/**
 * An HA rule as it is configured.
 *
 * @param settings those that are written, also unknown and invalid ones; a valid flag is a number
 * @param problem why the rule has no effect
 */
public record HaRuleRow(
    String rule,
    String type,
    @JsonAnyGetter @JsonAnySetter Map<String, OptionValue> settings,
    @Nullable Message problem,
    String digest) {}
