package org.quorate.datastore;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.StandardOpenOption;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The real file system as one client sees it, with a hook before each operation on a name. */
final class InterceptedFiles extends FileSystemProvider {
  enum Call {
    STAT,
    OPEN,
    LIST,
    CREATE,
    RENAME,
    RENAMED,
    DELETE
  }

  interface Hook {
    /** May block or fail. The path of a rename is its target. */
    void before(Call call, Path path) throws IOException;

    /** The file to which the client's cache leads. */
    default Path cached(Path path) {
      return path;
    }

    default List<Path> listed(Path directory, List<Path> entries) {
      return entries;
    }
  }

  private final Hook hook;
  private final FileSystem system = new Client();

  /** False while the datastore is being opened. */
  private boolean active;

  private InterceptedFiles(Hook hook) {
    this.hook = hook;
  }

  static Datastore view(Datastore store, Hook hook) throws IOException {
    InterceptedFiles files = new InterceptedFiles(hook);
    Datastore view = Datastore.open(files.wrap(store.root()), store.key());
    files.active = true;
    return view;
  }

  private Path wrap(Path real) {
    return (Path)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Path.class},
            (_, method, arguments) -> {
              Object[] plain =
                  arguments == null
                      ? new Object[0]
                      : Stream.of(arguments)
                          .map(one -> one instanceof Path path ? real(path) : one)
                          .toArray();
              Object result;
              try {
                result = method.invoke(real, plain);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
              return result instanceof Path path
                  ? wrap(path)
                  : result instanceof FileSystem ? system : result;
            });
  }

  private static Path real(Path path) {
    return Path.of(path.toString());
  }

  private Path before(Call call, Path path) throws IOException {
    if (active) {
      hook.before(call, real(path));
    }
    return hook.cached(real(path));
  }

  @Override
  public FileChannel newFileChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... mode) throws IOException {
    return FileChannel.open(
        before(options.contains(StandardOpenOption.WRITE) ? Call.CREATE : Call.OPEN, path),
        options,
        mode);
  }

  @Override
  public SeekableByteChannel newByteChannel(
      Path path, Set<? extends OpenOption> options, FileAttribute<?>... mode) throws IOException {
    return newFileChannel(path, options, mode);
  }

  @Override
  public DirectoryStream<Path> newDirectoryStream(
      Path directory, DirectoryStream.Filter<? super Path> filter) throws IOException {
    try (Stream<Path> listing = Files.list(before(Call.LIST, directory))) {
      List<Path> entries = hook.listed(real(directory), listing.toList());
      return new DirectoryStream<>() {
        @Override
        public Iterator<Path> iterator() {
          return entries.stream().map(InterceptedFiles.this::wrap).iterator();
        }

        @Override
        public void close() {}
      };
    }
  }

  @Override
  public void createDirectory(Path path, FileAttribute<?>... mode) throws IOException {
    Files.createDirectory(before(Files.exists(real(path)) ? Call.STAT : Call.CREATE, path), mode);
  }

  @Override
  public void delete(Path path) throws IOException {
    Files.delete(before(Call.DELETE, path));
  }

  @Override
  public void move(Path from, Path to, CopyOption... options) throws IOException {
    Files.move(real(from), before(Call.RENAME, to), options);
    before(Call.RENAMED, to);
  }

  @Override
  public <A extends BasicFileAttributes> A readAttributes(
      Path path, Class<A> type, LinkOption... options) throws IOException {
    return Files.readAttributes(before(Call.STAT, path), type, options);
  }

  @Override
  public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <V extends FileAttributeView> V getFileAttributeView(
      Path path, Class<V> type, LinkOption... options) {
    return Files.getFileAttributeView(real(path), type, options);
  }

  @Override
  public FileStore getFileStore(Path path) throws IOException {
    throw new IOException("not a local file system");
  }

  @Override
  public String getScheme() {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem newFileSystem(URI uri, Map<String, ?> options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public FileSystem getFileSystem(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Path getPath(URI uri) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void copy(Path from, Path to, CopyOption... options) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isSameFile(Path one, Path other) {
    throw new UnsupportedOperationException();
  }

  @Override
  public boolean isHidden(Path path) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void checkAccess(Path path, AccessMode... modes) throws IOException {
    real(path).getFileSystem().provider().checkAccess(real(path), modes);
  }

  @Override
  public void setAttribute(Path path, String name, Object value, LinkOption... options) {
    throw new UnsupportedOperationException();
  }

  private final class Client extends FileSystem {
    @Override
    public FileSystemProvider provider() {
      return InterceptedFiles.this;
    }

    @Override
    public void close() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isOpen() {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isReadOnly() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String getSeparator() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<Path> getRootDirectories() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Iterable<FileStore> getFileStores() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Set<String> supportedFileAttributeViews() {
      throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(String first, String... more) {
      throw new UnsupportedOperationException();
    }

    @Override
    public PathMatcher getPathMatcher(String pattern) {
      throw new UnsupportedOperationException();
    }

    @Override
    public UserPrincipalLookupService getUserPrincipalLookupService() {
      throw new UnsupportedOperationException();
    }

    @Override
    public WatchService newWatchService() {
      throw new UnsupportedOperationException();
    }
  }
}
