/** {@code ./bench size}: a cluster of 16 nodes with thousands of guests. */
@NullMarked
package org.quorate.bench.size;

import org.jspecify.annotations.NullMarked;
