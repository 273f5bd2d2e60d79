package org.quorate.api.overview;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;

/** A {@link FileNotice}; one about a whole file has no line. */
public record FileNoticeRow(
    String file, @JsonInclude(JsonInclude.Include.NON_DEFAULT) int line, Message reason) {
  static FileNoticeRow of(FileNotice notice) {
    return new FileNoticeRow(notice.file(), notice.line(), notice.message());
  }
}
