/** Users, permissions and secrets in {@code /etc/pve}, read and changed. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.access.files;
