/** Virtual machines that other products saved, as their OVF descriptors tell them. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.ovf;
