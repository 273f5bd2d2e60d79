/** Creating guests and changing their configuration, including hotplug. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.edit;
