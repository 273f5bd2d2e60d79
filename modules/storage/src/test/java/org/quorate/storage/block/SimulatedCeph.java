package org.quorate.storage.block;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Simulates Ceph's pool {@code vms}: accepts the commands of rbd(8), and answers and refuses as
 * Ceph 16 does.
 */
public final class SimulatedCeph implements TestedDevices {
  /** Images and snapshots, {@code image@snapshot}, by name; changed by every command. */
  private final Map<String, Image> images = new LinkedHashMap<>();

  private record Image(long bytes, String parent, String content, boolean kept) {}

  @Override
  public List<String> devices() {
    return List.copyOf(images.keySet());
  }

  @Override
  public void write(String name, String content) throws IOException {
    Image image = image(name);
    images.put(name, new Image(image.bytes, image.parent, content, false));
  }

  @Override
  public String read(String name) throws IOException {
    return image(name).content;
  }

  @Override
  public String readAt(String address) throws IOException {
    return read(address.replaceFirst("^rbd:vms/([^:]+):.*", "$1"));
  }

  @Override
  public String run(List<String> argv) throws IOException {
    List<String> action = new ArrayList<>();
    Map<String, String> options = new LinkedHashMap<>();
    for (int i = 1; i < argv.size(); i++) {
      String word = argv.get(i);
      if (!word.startsWith("--")) {
        action.add(word);
      } else {
        options.put(
            word.substring(2),
            List.of("--no-progress", "--long").contains(word) ? "" : argv.get(++i));
      }
    }
    if (argv.getFirst().equals("ceph")) {
      return "{\"pools\":[{\"name\":\"vms\",\"stats\":{\"stored\":300,\"max_avail\":700}}]}";
    }
    String image = options.getOrDefault("image", "");
    String snapshot = image + "@" + options.getOrDefault("snap", "");
    return switch (String.join(" ", action)) {
      case "ls" -> listed(options.containsKey("long"));
      case "info" -> row("name", image);
      case "create" -> made(image, new Image(bytes(options), "", "", false));
      case "resize" -> {
        Image old = image(image);
        yield put(image, new Image(bytes(options), old.parent, old.content, false));
      }
      case "rm" -> removed(image);
      case "rename" -> renamed(image, String.valueOf(options.get("dest")));
      case "clone" -> {
        if (!image(snapshot).kept) {
          throw new IOException("rbd failed: rbd: clone error: (22) Invalid argument");
        }
        Image from = image(snapshot);
        yield made(
            String.valueOf(options.get("dest")),
            new Image(from.bytes, snapshot, from.content, false));
      }
      case "snap ls" -> snapshots(image);
      case "snap create" -> made(snapshot, image(image));
      case "snap rm" -> deleted(snapshot);
      case "snap protect" -> kept(snapshot, true);
      case "snap unprotect" -> kept(snapshot, false);
      case "snap rollback" -> put(image, image(snapshot));
      case "snap purge" -> {
        for (String name : devices()) {
          if (name.startsWith(image + "@")) {
            deleted(name);
          }
        }
        yield "";
      }
      default -> throw new IOException("rbd failed: unknown action " + action);
    };
  }

  private static long bytes(Map<String, String> options) {
    return Long.parseLong(String.valueOf(options.get("size")).replace("B", ""));
  }

  private Image image(String name) throws IOException {
    Image image = images.get(name);
    if (image == null) {
      throw new IOException("rbd failed: rbd: error opening image " + name + ": (2) No such file");
    }
    return image;
  }

  private String put(String name, Image image) {
    images.put(name, new Image(image.bytes, image.parent, image.content, false));
    return "";
  }

  private String made(String name, Image image) throws IOException {
    if (images.containsKey(name)) {
      throw new IOException("rbd failed: rbd: create error: (17) File exists");
    }
    return put(name, image);
  }

  private String kept(String snapshot, boolean kept) throws IOException {
    Image image = image(snapshot);
    if (!kept && images.values().stream().anyMatch(one -> one.parent.equals(snapshot))) {
      throw new IOException(
          "rbd failed: rbd: unprotecting snap failed: (16) Device or resource busy");
    }
    images.put(snapshot, new Image(image.bytes, image.parent, image.content, kept));
    return "";
  }

  private String deleted(String snapshot) throws IOException {
    if (image(snapshot).kept) {
      throw new IOException(
          "rbd failed: rbd: snapshot '" + snapshot + "' is protected from removal.");
    }
    images.remove(snapshot);
    return "";
  }

  private String removed(String image) throws IOException {
    String found = row("name", image);
    if (images.keySet().stream().anyMatch(name -> name.startsWith(image + "@"))) {
      throw new IOException("rbd failed: rbd: image has snapshots - " + found);
    }
    images.remove(image);
    return "";
  }

  private String renamed(String from, String to) throws IOException {
    if (images.containsKey(to)) {
      throw new IOException("rbd failed: rbd: rename error: (17) File exists");
    }
    image(from);
    Map<String, Image> before = new LinkedHashMap<>(images);
    images.clear();
    before.forEach((name, image) ->
        images.put(
            follow(name, from, to),
            new Image(image.bytes, follow(image.parent, from, to), image.content, image.kept)));
    return "";
  }

  private static String follow(String name, String from, String to) {
    return name.equals(from) || name.startsWith(from + "@")
        ? to + name.substring(from.length())
        : name;
  }

  private String listed(boolean details) throws IOException {
    List<String> rows = new ArrayList<>();
    for (String name : devices()) {
      if (details) {
        rows.add(row("image", name));
      } else if (!name.contains("@")) {
        rows.add("\"" + name + "\"");
      }
    }
    return "[" + String.join(",", rows) + "]";
  }

  private String snapshots(String image) throws IOException {
    image(image);
    List<String> rows = new ArrayList<>();
    images.forEach((name, snapshot) -> {
      if (name.startsWith(image + "@")) {
        String own = name.substring(image.length() + 1);
        rows.add(
            "{\"name\":\"%s\",\"size\":%d,\"protected\":\"%s\"}"
                .formatted(own, snapshot.bytes, snapshot.kept));
      }
    });
    return "[" + String.join(",", rows) + "]";
  }

  private String row(String key, String name) throws IOException {
    Image image = image(name);
    String[] parts = name.split("@", -1);
    String row = "{\"" + key + "\":\"" + parts[0] + "\",\"size\":" + image.bytes;
    if (parts.length > 1) {
      return row + ",\"snapshot\":\"" + parts[1] + "\",\"protected\":\"" + image.kept + "\"}";
    }
    if (image.parent.isEmpty()) {
      return row + "}";
    }
    String[] parent = image.parent.split("@", -1);
    return row
        + ",\"parent\":{\"pool\":\"vms\",\"pool_namespace\":\"\",\"image\":\""
        + parent[0]
        + "\",\"snapshot\":\""
        + parent[1]
        + "\"}}";
  }
}
