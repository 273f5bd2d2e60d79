package org.quorate.api;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;

/**
 * The parts of an {@link Upload}: fields, then one file, whose name becomes the field of its part.
 */
final class UploadForm {
  private static final Pattern BOUNDARY =
      Pattern.compile("(?is)multipart/form-data;.*?boundary=\"?([^\";]{1,70})\"?.*");
  private static final Pattern NAME = Pattern.compile("(?is).*;\\s*name=\"([^\"]{1,100})\".*");
  private static final Pattern FILE = Pattern.compile("(?is).*;\\s*filename=\"([^\"]*)\".*");
  private static final int MAX_LINE = 8 << 10;
  private static final int MAX_FIELD = 64 << 10;

  /** The limit on everything before the file: the same as for any other request's body. */
  private static final int MAX_HEAD_BYTES = 512 << 10;

  private final Map<String, String> fields;
  private final InputStream file;

  private UploadForm(Map<String, String> fields, InputStream file) {
    this.fields = fields;
    this.file = file;
  }

  /**
   * Reads up to the file's first byte.
   *
   * @throws ApiException status 400 when the form has another shape
   */
  static UploadForm of(Upload upload) {
    Matcher type = BOUNDARY.matcher(upload.contentType());
    if (!type.matches()) {
      throw refused(Message.of("upload.form-no-boundary", "the content type has no boundary"));
    }
    byte[] end = ("\r\n--" + type.group(1)).getBytes(StandardCharsets.ISO_8859_1);
    Map<String, String> fields = new LinkedHashMap<>();
    try {
      // The first boundary has no line before it, unless there is a preamble.
      InputStream in = new UploadPart.Preceded(upload.stream());
      int headBytes = limited(new UploadPart(in, end).readNBytes(MAX_HEAD_BYTES + 1).length);
      for (int parts = 0; line(in).isEmpty(); parts++) {
        String name = "";
        String fileName = null;
        for (String header = line(in); !header.isEmpty(); header = line(in)) {
          headBytes = limited(headBytes + header.length());
          if (header.toLowerCase(java.util.Locale.ROOT).startsWith("content-disposition:")) {
            Matcher named = NAME.matcher(header);
            Matcher sent = FILE.matcher(header);
            name = named.matches() ? named.group(1) : "";
            fileName = sent.matches() ? sent.group(1) : null;
          }
        }
        UploadPart part = new UploadPart(in, end);
        if (fileName != null) {
          fields.put(name, fileName);
          return new UploadForm(fields, part);
        }
        byte[] value = part.readNBytes(MAX_FIELD + 1);
        if (value.length > MAX_FIELD || parts >= JsonParameters.MAX_PARAMETERS) {
          throw refused(
              Message.of(
                  "upload.form-field-limit",
                  "a field exceeds the size limit, or the form has too many fields"));
        }
        headBytes = limited(headBytes + value.length);
        fields.put(name, new String(value, StandardCharsets.UTF_8));
      }
    } catch (IOException broken) {
      throw refused(ErrorText.message(broken));
    }
    throw refused(Message.of("upload.form-no-file", "the form contains no file"));
  }

  private static int limited(int headBytes) {
    if (headBytes > MAX_HEAD_BYTES) {
      throw refused(
          Message.of(
              "upload.form-size-limit",
              "its fields exceed the limit of {max} KiB",
              (MAX_HEAD_BYTES >> 10)));
    }
    return headBytes;
  }

  private static ApiException refused(Message why) {
    return new ApiException(
        400, Message.of("upload.form-invalid", "Cannot parse the multipart form: {cause}", why));
  }

  private static String line(InputStream in) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0 || line.size() > MAX_LINE) {
        throw refused(
            c < 0
                ? Message.of("upload.form-truncated", "the form is truncated")
                : Message.of("upload.form-line-limit", "a line exceeds the length limit"));
      }
      line.write(c);
    }
    return line.toString(StandardCharsets.UTF_8).stripTrailing();
  }

  Map<String, String> fields() {
    return fields;
  }

  /** The file's bytes; an interrupted upload ends with an exception, never early. */
  InputStream file() {
    return file;
  }
}
