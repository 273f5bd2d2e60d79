/** A node's network, disks, hardware and services. */
package org.quorate.host;
