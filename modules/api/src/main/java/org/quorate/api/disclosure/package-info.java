/**
 * What a caller is shown of a configuration object. Every method that returns such an object, or
 * its text, history or notices, asks the one class here that decides for it. What is not on an
 * allow-list is shown to root@pam only.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.api.disclosure;
