package org.quorate.api.access;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A user's second factors.
 *
 * @param tfaLockedUntil seconds since the epoch; after too many wrong codes on the node that
 *     answers
 */
public record UserFactors(String userid, List<FactorRow> entries, @Nullable Long tfaLockedUntil) {}
