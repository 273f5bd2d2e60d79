/**
 * The HA status, explanations and forecasts. They are read from the files, so they work while
 * quorate-ha is down.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.manage.report;
