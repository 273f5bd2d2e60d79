package org.quorate.clusterfs.fuse;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Clock;
import org.junit.jupiter.api.Test;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.View;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.IntRange;
import org.quorate.testing.property.Property;
import org.quorate.testing.property.Size;

class FuseOperationsTest {
  private static final int LOOKUP = 1;
  private static final int FORGET = 2;
  private static final int GETATTR = 3;
  private static final int UNLINK = 10;
  private static final int RENAME = 12;
  private static final int OPEN = 14;
  private static final int READ = 15;
  private static final int INIT = 26;
  private static final int CREATE = 35;
  private static final int O_EXCL = 0x80;
  private static final int O_TRUNC = 0x200;
  private static final int THREAD = 4711;

  private final MemoryTree tree = new MemoryTree();
  private final FuseOperations operations = answersOf(tree);

  /** Runs without a mount, so nothing may be cached. */
  private static FuseOperations answersOf(MemoryTree tree) {
    Nodes nodes = new Nodes();
    return new FuseOperations(
        tree, () -> new View.Usage(0, 1), 33, Clock.systemUTC(), nodes, new KernelCache(-1, nodes));
  }

  private static byte[] request(int opcode, long node, byte[] body) {
    return ByteBuffer.allocate(Request.HEADER + body.length)
        .order(ByteOrder.nativeOrder())
        .putInt(Request.HEADER + body.length)
        .putInt(opcode)
        .putLong(77)
        .putLong(node)
        .putLong(0) // user and group
        .putInt(THREAD)
        .position(Request.HEADER)
        .put(body)
        .array();
  }

  private ByteBuffer ask(int opcode, long node, byte[] body) throws FsException {
    return operations
        .answer(Request.parse(request(opcode, node, body)))
        .orElseThrow()
        .finish()
        .order(ByteOrder.nativeOrder());
  }

  private static byte[] numbers(long... values) {
    ByteBuffer out = ByteBuffer.allocate(values.length * 8).order(ByteOrder.nativeOrder());
    for (long value : values) {
      out.putLong(value);
    }
    return out.array();
  }

  private long lookup(String name) throws FsException {
    ByteBuffer reply = ask(LOOKUP, 1, (name + "\0").getBytes(UTF_8));
    assertThat(reply.getInt(4)).as("error").isZero();
    return reply.getLong(16);
  }

  private String read(long node, long handle) throws FsException {
    ByteBuffer reply = ask(READ, node, numbers(handle, 0, 4096, 0, 0));
    return UTF_8.decode(reply.position(16)).toString();
  }

  @Test
  void aReaderKeepsWhatItOpenedWhenTheFileIsReplaced() throws FsException {
    tree.create("a");
    tree.write("a", 0, "old".getBytes(UTF_8), false);
    tree.create("a.tmp");
    tree.write("a.tmp", 0, "new".getBytes(UTF_8), false);
    long a = lookup("a");
    lookup("a.tmp");
    long handle = ask(OPEN, a, new byte[8]).getLong(16);
    tree.write("a", 0, "own".getBytes(UTF_8), false);
    assertThat(read(a, handle)).as("writes in place are seen").isEqualTo("own");

    ask(
        RENAME,
        1,
        ByteBuffer.allocate(16)
            .order(ByteOrder.nativeOrder())
            .putLong(1)
            .put("a.tmp\0a\0".getBytes(UTF_8))
            .array());
    assertThat(read(a, handle)).isEqualTo("old");
    assertThat(read(lookup("a"), 0)).isEqualTo("new");
    long late = ask(OPEN, a, new byte[8]).getLong(16);
    assertThat(read(a, late)).as("opened by who looked before it was replaced").isEqualTo("new");
  }

  @Test
  void nodesAreForgottenWhenTheKernelSaysSo() throws FsException {
    tree.create("a");
    int before = operations.knownNodes();
    long a = lookup("a");
    assertThat(lookup("a")).isEqualTo(a);
    assertThat(operations.knownNodes()).isEqualTo(before + 1);
    operations.answer(Request.parse(request(FORGET, a, numbers(2))));
    assertThat(operations.knownNodes()).isEqualTo(before);
  }

  @Test
  void aRemovedFilesNodeAnswersThatThePathIsToBeLookedUpAgain() throws FsException {
    tree.create("a");
    long a = lookup("a");
    ask(UNLINK, 1, "a\0".getBytes(UTF_8));
    assertThat(ask(OPEN, a, new byte[8]).getInt(4)).isEqualTo(-Errno.ESTALE.number());
  }

  /** The kernel repeats a lookup only once, and would pass a second ESTALE on to the program. */
  @Test
  void aFileThatIsRemovedAgainAfterTheRepeatedLookupIsAbsent() throws FsException {
    for (int opcode : new int[] {OPEN, GETATTR}) {
      for (Errno expected : new Errno[] {Errno.ESTALE, Errno.ENOENT}) {
        tree.create("a");
        long a = lookup("a");
        tree.delete("a");
        assertThat(ask(opcode, a, new byte[16]).getInt(4)).isEqualTo(-expected.number());
        if (opcode == OPEN) { // the check of the cached name
          assertThat(ask(LOOKUP, 1, "a\0".getBytes(UTF_8)).getInt(4)).isNegative();
        }
      }
    }
  }

  @Test
  void aDirectoryThatIsRemovedAgainAfterTheRepeatedLookupIsAbsent() throws FsException {
    for (Errno expected : new Errno[] {Errno.ESTALE, Errno.ENOENT}) {
      tree.mkdir("d");
      long d = lookup("d");
      tree.delete("d");
      assertThat(ask(GETATTR, d, new byte[16]).getInt(4)).isEqualTo(-expected.number());
    }
  }

  /** With ENOENT, open(2) would not create the file. */
  @Test
  void aLaterCallIsNotTakenForTheRepetitionOfALookup() throws FsException {
    for (int call = 0; call < 2; call++) {
      tree.create("a");
      lookup("a");
      long a = lookup("a");
      tree.delete("a");
      assertThat(ask(OPEN, a, new byte[8]).getInt(4)).isEqualTo(-Errno.ESTALE.number());
    }
  }

  /** Another node created the file between the kernel's LOOKUP and its CREATE. */
  @Test
  void aFileThatWasMadeMeanwhileIsTruncatedWhenThatIsWanted() throws FsException {
    tree.create("a");
    tree.write("a", 0, "made by the other node".getBytes(UTF_8), false);
    ask(CREATE, 1, creation(0));
    assertThat(tree.read("a")).asString(UTF_8).isEqualTo("made by the other node");
    assertThat(ask(CREATE, 1, creation(O_EXCL | O_TRUNC)).getInt(4)).isEqualTo(-17);
    assertThat(tree.read("a")).asString(UTF_8).isEqualTo("made by the other node");
    assertThat(ask(CREATE, 1, creation(O_TRUNC)).getInt(4)).isZero();
    assertThat(tree.read("a")).isEmpty();
  }

  private static byte[] creation(int flags) {
    return ByteBuffer.allocate(18)
        .order(ByteOrder.nativeOrder())
        .putInt(flags)
        .position(16)
        .put("a\0".getBytes(UTF_8))
        .array();
  }

  @Test
  void anOldKernelIsRefused() throws FsException {
    ByteBuffer body = ByteBuffer.allocate(16).order(ByteOrder.nativeOrder()).putInt(7).putInt(12);
    assertThat(ask(INIT, 0, body.array()).getInt(4)).isEqualTo(-22);
  }

  @Property(tries = 2000)
  void anyBytesAreAnsweredOrRefused(
      @ForAll @IntRange(max = 64) int opcode,
      @ForAll @IntRange(max = 3) int node,
      @ForAll @Size(max = 120) byte[] body)
      throws FsException {
    operations
        .answer(Request.parse(request(opcode, node, body)))
        .ifPresent(reply -> {
          ByteBuffer bytes = reply.finish().order(ByteOrder.nativeOrder());
          assertThat(bytes.getInt(0)).isEqualTo(bytes.remaining());
          assertThat(bytes.getLong(8)).isEqualTo(77);
        });
  }

  @Property(tries = 200)
  void aMessageThatIsNotARequestIsRefused(@ForAll @Size(max = 60) byte[] bytes) {
    assertThatThrownBy(() -> Request.parse(bytes)).isInstanceOf(FsException.class);
  }
}
