/** {@code ./bench api}: what clients of the REST API get in a second. */
@NullMarked
package org.quorate.bench.api;

import org.jspecify.annotations.NullMarked;
