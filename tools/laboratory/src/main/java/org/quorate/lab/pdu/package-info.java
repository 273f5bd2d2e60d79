/** The lab's PDUs: APC rack PDUs as {@code fence_apc_snmp} sees them. */
@NullMarked
package org.quorate.lab.pdu;

import org.jspecify.annotations.NullMarked;
