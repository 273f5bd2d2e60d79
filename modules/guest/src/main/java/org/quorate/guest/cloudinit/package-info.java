/** What a guest's first start reads of its host: names, users, keys and addresses. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.cloudinit;
