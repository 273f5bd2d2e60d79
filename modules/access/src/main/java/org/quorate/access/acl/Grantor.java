package org.quorate.access.acl;

import org.quorate.model.UserId;

/**
 * What limits the caller who grants permissions.
 *
 * @param managesPath holds Permissions.Modify on the path, so the limit per path does not apply
 * @param administrator the limit for the whole cluster does not apply
 */
public record Grantor(UserId user, boolean managesPath, boolean administrator) {}
