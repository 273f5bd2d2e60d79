/** The parameters, permission rules and answers that the methods of VMs and containers share. */
@NullMarked
package org.quorate.api.guests;

import org.jspecify.annotations.NullMarked;
