package org.quorate.api.guests;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Optional;
import org.quorate.model.json.OptionValue;

/**
 * An option's current value, and its change at the next start.
 *
 * @param delete 1 if the option is deleted then, 2 if its volume is destroyed too
 */
public record PendingOption(
    String key,
    Optional<OptionValue> value,
    Optional<OptionValue> pending,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int delete) {}
