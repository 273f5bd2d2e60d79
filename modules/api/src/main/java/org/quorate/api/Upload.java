package org.quorate.api;

import java.io.InputStream;

/**
 * A multipart form with a file (RFC 7578), too large to buffer. It is read once, by the node that
 * answers or forwards the request.
 *
 * @param contentType contains the form's boundary
 * @param length of the whole form, in bytes
 */
public record Upload(String contentType, long length, InputStream stream) {}
