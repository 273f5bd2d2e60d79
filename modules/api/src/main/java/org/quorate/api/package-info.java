/**
 * One table of methods. Every request to a node (REST, the commands, the console) is a {@link
 * org.quorate.api.Method} in the table, so that parameters, permissions and errors are the same for
 * every interface.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.api;
