/**
 * Benchmarks the cluster file system on three real nodes against references, limits and targets.
 */
@NullMarked
package org.quorate.bench.clusterfs;

import org.jspecify.annotations.NullMarked;
