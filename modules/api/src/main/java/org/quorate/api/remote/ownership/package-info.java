/** The methods about which of two clusters owns a guest. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.ownership;
