/** The methods for datastores. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.datastore;
