/** This node's packages and repositories, through apt and dpkg. */
@NullMarked
package org.quorate.update.apt;

import org.jspecify.annotations.NullMarked;
