/** What each node reports about itself, and which nodes report. */
@NullMarked
package org.quorate.health.node;

import org.jspecify.annotations.NullMarked;
