/** The node's PCI and USB devices, and the resource mappings by which guests refer to them. */
@org.jspecify.annotations.NullMarked
package org.quorate.host.hardware;
