/** The methods that pair two clusters. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.remote.pairing;
