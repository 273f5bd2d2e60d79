package org.quorate.api;

import java.io.InputStream;

/**
 * A form with a file (RFC 7578) that came with a request, too large to be held. It is read once: by
 * the node that answers, or by the one that passes it on.
 *
 * @param contentType names the form's boundary
 * @param length in bytes, of the whole form
 */
public record Upload(String contentType, long length, InputStream stream) {}
