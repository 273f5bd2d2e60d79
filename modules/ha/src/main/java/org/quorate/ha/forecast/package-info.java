/**
 * Failure forecasts: the CRM and LRM state machines run on a copy of a real cluster in which nodes
 * fail. {@link org.quorate.ha.situation.Situation} is the input, and {@link
 * org.quorate.ha.forecast.Forecast} the result. JDK only: no clock, file or thread.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.forecast;
