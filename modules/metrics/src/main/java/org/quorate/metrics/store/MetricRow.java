package org.quorate.metrics.store;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.util.Map;

/**
 * One step of a history.
 *
 * @param time its start, in seconds since 1970
 * @param values the known metrics, by name; the map belongs to the caller
 */
public record MetricRow(long time, @JsonAnyGetter Map<String, Number> values) {}
