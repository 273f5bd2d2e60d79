/** The methods of packages and rolling updates. */
@NullMarked
package org.quorate.api.update;

import org.jspecify.annotations.NullMarked;
