/** Power control of the nodes. */
@NullMarked
package org.quorate.lab.power;

import org.jspecify.annotations.NullMarked;
