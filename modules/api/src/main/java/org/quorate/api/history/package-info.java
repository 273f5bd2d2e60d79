/** The API methods for the change history of {@code /etc/pve}. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.history;
