package org.quorate.ha.manage.config;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import java.util.Map;
import org.quorate.model.json.OptionValue;

/** An HA group, with the properties of its section. */
public record HaGroupRow(
    String group,
    String type,
    @JsonAnyGetter @JsonAnySetter Map<String, OptionValue> settings,
    String digest) {}
