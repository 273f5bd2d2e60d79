/** What the loss of a storage, a network or a PDU does to quorum, fencing and guests. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.loss;
