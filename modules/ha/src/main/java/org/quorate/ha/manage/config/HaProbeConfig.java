package org.quorate.ha.manage.config;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.json.OptionValue;

/**
 * A health probe, with the properties of its section.
 *
 * @param problem why it has no effect
 * @param health its latest result on {@code node}
 */
public record HaProbeConfig(
    String sid,
    String type,
    @JsonAnyGetter @JsonAnySetter Map<String, OptionValue> settings,
    @Nullable Message problem,
    @Nullable NodeName node,
    @Nullable String health,
    String digest) {}
