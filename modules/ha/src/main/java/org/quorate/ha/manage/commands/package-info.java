/**
 * Commands for the cluster resource manager: migration, stop, maintenance, disarming and re-arming.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.manage.commands;
