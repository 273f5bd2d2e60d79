/**
 * The rules by which administrators edit the HA configuration: resources, groups, rules, probes,
 * sites and start order.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.manage.config;
