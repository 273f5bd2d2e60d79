package org.quorate.ceph;

import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The logical volumes on which ceph-volume(8) creates OSDs. Their tags identify the OSD: {@code
 * ceph.osd_id=3,ceph.type=block}.
 */
public final class OsdVolumes {
  private static final String FIELDS = "lv_name,lv_path,lv_size,lv_uuid,vg_name,lv_time,lv_tags";

  private final CephNode place;

  public OsdVolumes(CephNode place) {
    this.place = place;
  }

  /**
   * LVM's report of one such volume.
   *
   * @param part block, db or wal
   */
  public Map<String, Object> find(int osd, String part) throws IOException {
    List<String> argv =
        List.of("lvs", "--reportformat", "json", "--units", "b", "--nosuffix", "-o", FIELDS);
    String answer = place.programs().run(argv);
    JsonNode report;
    try {
      report = JsonMapper.shared().readTree(answer);
    } catch (JacksonException malformed) {
      throw new IOException("'lvs' returned invalid JSON", malformed);
    }
    for (JsonNode volume : report.path("report").path(0).path("lv")) {
      List<String> tags = Arrays.asList(volume.path("lv_tags").asString("").split(",", -1));
      if (tags.containsAll(List.of("ceph.osd_id=" + osd, "ceph.type=" + part))) {
        Map<String, Object> found = new LinkedHashMap<>();
        for (String key : List.of("lv_name", "lv_path", "lv_uuid", "vg_name")) {
          found.put(key, volume.path(key).asString(""));
        }
        found.put("lv_size", Long.parseLong(volume.path("lv_size").asString("0")));
        found.put("creation_time", volume.path("lv_time").asString(""));
        return found;
      }
    }
    throw new InvalidInput(
        Message.of(
            "ceph.osd.no-volume",
            "osd.{osd} has no volume '{part}' on node '{node}': 'pveceph osd details {osd}' shows its devices",
            osd,
            part,
            place.node()));
  }
}
