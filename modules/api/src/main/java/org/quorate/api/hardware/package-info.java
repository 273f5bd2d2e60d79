/** The API methods for host devices, resource mappings and custom CPU models. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.hardware;
