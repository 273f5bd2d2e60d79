/** What InfluxDB and Graphite are told of nodes, guests and storages. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.metrics;
