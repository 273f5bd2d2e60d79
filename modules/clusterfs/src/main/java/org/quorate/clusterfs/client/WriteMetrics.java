package org.quorate.clusterfs.client;

/**
 * Volume and latency of the daemon's writes in the last hour, or since its start if that is more
 * recent.
 *
 * @param seconds the period covered, at most 3600
 * @param transactions of the tree's database
 * @param rowBytes of names, contents and fixed columns in them
 * @param diskBytes written by the whole daemon, as counted by the kernel; -1 if unavailable
 * @param p50Micros the median commit latency of recent transactions
 * @param p99Micros the 99th percentile
 */
public record WriteMetrics(
    long seconds,
    long transactions,
    long rowBytes,
    long diskBytes,
    long p50Micros,
    long p99Micros) {}
