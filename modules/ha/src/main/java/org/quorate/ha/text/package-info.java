/** Parts of messages, and the formats of the sentences that nodes publish. */
@NullMarked
package org.quorate.ha.text;

import org.jspecify.annotations.NullMarked;
