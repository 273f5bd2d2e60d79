/** Which changes of its configuration a running guest takes at once; decisions only. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.hotplug;
