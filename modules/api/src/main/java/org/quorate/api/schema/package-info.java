/** The method table for readers: an OpenAPI document, a manual page, and what is missing in it. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.schema;
