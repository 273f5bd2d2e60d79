package org.quorate.model.training;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/**
 * Loads all classes of the daemons' own libraries, so that an archive of what is loaded has them.
 * Most of what a lost node calls for runs for the first time then, when each class that has to be
 * read from a library delays the restart of its guests.
 */
public final class ClassPreloader {
  /** Our own; all that the daemons share. */
  public static final Set<String> OURS =
      Set.of(
          "api.jar",
          "ceph.jar",
          "clusterfs.jar",
          "corosync.jar",
          "fencing.jar",
          "guest.jar",
          "ha.jar",
          "model.jar",
          "storage.jar");

  private static final String SUFFIX = ".class";
  private static final Pattern DESCRIPTION = Pattern.compile("(.*/)?(package|module)-info\\.class");

  private ClassPreloader() {}

  /**
   * Initializes none of them.
   *
   * @param libraries beside SQLite's
   */
  public static void load(Set<String> libraries) throws IOException {
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
      String library = Path.of(entry).getFileName().toString();
      if (libraries.contains(library) || library.startsWith("sqlite-jdbc")) {
        load(Path.of(entry));
      }
    }
  }

  private static void load(Path library) throws IOException {
    try (JarFile jar = new JarFile(library.toFile())) {
      for (String file : jar.stream().map(java.util.zip.ZipEntry::getName).sorted().toList()) {
        if (file.endsWith(SUFFIX)
            && !file.startsWith("META-INF/")
            && !DESCRIPTION.matcher(file).matches()) {
          load(file.substring(0, file.length() - SUFFIX.length()).replace('/', '.'));
        }
      }
    }
  }

  private static void load(String name) {
    try {
      var unused = Class.forName(name, false, ClassPreloader.class.getClassLoader());
    } catch (ClassNotFoundException | LinkageError optional) {
      // It needs a library that is not installed: nobody can use it here.
    }
  }
}
