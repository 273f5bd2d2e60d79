/**
 * Property tests for JUnit Jupiter: {@link org.quorate.testing.property.Property} runs a test
 * method with many seeded inputs.
 */
@NullMarked
package org.quorate.testing.property;

import org.jspecify.annotations.NullMarked;
