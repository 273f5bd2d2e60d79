/** Plans, starts and leads a rolling update. */
@NullMarked
package org.quorate.update.leader;

import org.jspecify.annotations.NullMarked;
