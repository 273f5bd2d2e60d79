@org.jspecify.annotations.NullMarked
package org.quorate.guest.agent;
