/** A second cluster: pairing, the ownership of guests, and recovery plans. */
@org.jspecify.annotations.NullMarked
package org.quorate.remote;
