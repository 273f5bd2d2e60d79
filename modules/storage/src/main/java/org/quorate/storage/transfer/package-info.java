/** Uploads, downloads and copies of ISO images, templates and import sources. */
@org.jspecify.annotations.NullMarked
package org.quorate.storage.transfer;
