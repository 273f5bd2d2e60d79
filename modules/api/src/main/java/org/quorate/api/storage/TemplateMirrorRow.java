package org.quorate.api.storage;

import org.jspecify.annotations.Nullable;

/** A template mirror, or only the error of an entry that cannot be read. */
public record TemplateMirrorRow(
    @Nullable String id,
    @Nullable String url,
    @Nullable Boolean verifySignature,
    @Nullable String error) {}
