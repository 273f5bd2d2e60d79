/** Revokes the credentials of removed users. */
@org.jspecify.annotations.NullMarked
package org.quorate.api.access.removal;
