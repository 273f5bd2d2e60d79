/** Files of sections below /etc/pve that clients change: storages and jobs. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.sections;
