/** Editing storage.cfg, and the credentials of storages. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.config;
