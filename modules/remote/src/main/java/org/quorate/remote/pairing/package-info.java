/** The other clusters that this one knows: remotes.cfg and their secrets. */
@org.jspecify.annotations.NullMarked
package org.quorate.remote.pairing;
