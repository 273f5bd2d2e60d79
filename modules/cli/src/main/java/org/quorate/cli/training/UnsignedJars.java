package org.quorate.cli.training;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Removes the signatures from JAR files. The JVM would verify them at every start (a third of a
 * second of CPU time for Bouncy Castle), and does not archive classes of signed JARs. It also
 * removes dnsjava's registration as a name resolver, which each daemon would read from disk at its
 * first lookup. Arguments: the files; those with neither are not changed.
 */
public final class UnsignedJars {
  private UnsignedJars() {}

  /** Replaces each file atomically. */
  public static void main(String[] arguments) throws IOException {
    for (String argument : arguments) {
      Path jar = Path.of(argument);
      try (ZipFile signed = new ZipFile(jar.toFile())) {
        if (signed.stream().noneMatch(UnsignedJars::isUnwanted)) {
          continue;
        }
        Path unsigned = Path.of(argument + ".new");
        copy(signed, unsigned);
        Files.move(unsigned, jar, StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private static boolean isUnwanted(ZipEntry entry) {
    return entry
            .getName()
            .toUpperCase(Locale.ROOT)
            .matches("META-INF/(SIG-[^/]*|[^/]*\\.(SF|RSA|DSA|EC))")
        || entry.getName().equals("META-INF/services/java.net.spi.InetAddressResolverProvider");
  }

  private static void copy(ZipFile signed, Path unsigned) throws IOException {
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(unsigned))) {
      for (ZipEntry entry : signed.stream().filter(one -> !isUnwanted(one)).toList()) {
        ZipEntry copy = new ZipEntry(entry.getName());
        copy.setTimeLocal(entry.getTimeLocal());
        out.putNextEntry(copy);
        try (InputStream in = signed.getInputStream(entry)) {
          if (entry.getName().equals(JarFile.MANIFEST_NAME)) {
            Manifest manifest = new Manifest(in);
            manifest.getEntries().clear(); // a digest for each class
            manifest.write(out);
          } else {
            in.transferTo(out);
          }
        }
        out.closeEntry();
      }
    }
  }
}
