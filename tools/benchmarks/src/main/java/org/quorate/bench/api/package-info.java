/** {@code ./bench api}: the throughput of the REST API. */
@NullMarked
package org.quorate.bench.api;

import org.jspecify.annotations.NullMarked;
