/** The API methods for the options of the cluster and of its nodes. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.options;
