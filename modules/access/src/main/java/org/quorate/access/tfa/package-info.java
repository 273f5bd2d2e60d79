/** Two-factor authentication: TOTP, WebAuthn and recovery keys. */
@org.jspecify.annotations.NullMarked
package org.quorate.access.tfa;
