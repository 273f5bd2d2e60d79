/** Lists and changes the objects in the firewall files, so that no change makes a file invalid. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.edit;
