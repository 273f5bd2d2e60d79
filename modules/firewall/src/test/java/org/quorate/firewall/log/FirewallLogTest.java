package org.quorate.firewall.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.VmId;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.identity.GuestIdentities;

class FirewallLogTest {
  private static final OptionalLong ANY = OptionalLong.empty();

  /** A TCP SYN in IPv6, behind destination options. */
  private static final String PACKET =
      "60000000001c3c40"
          + "20010db8000000000000000000000001"
          + "20010db8000000000000000000000002"
          + "0600010400000000"
          + "c0000016ffffffff000000005002040000000000";

  @TempDir Path directory;

  private static String line(int vmid, int second) {
    return "%d 6 chain 01/Jan/1970:01:00:%02d +0100 DROP: PROTO=47".formatted(vmid, second);
  }

  @Test
  void aQuerySelectsByGuestTimeAndPosition() throws IOException {
    FirewallLog log = new FirewallLog(directory);
    log.write(
        List.of(line(100, 1), line(1000, 2), line(0, 3), "damaged", line(100, 4), line(100, 5)));
    Optional<VmId> guest = Optional.of(new VmId(100));
    var second = new FirewallLog.Page(3, List.of(new FirewallLog.Line(2, line(100, 4))));
    assertThat(log.read(new LogQuery(guest, 1, 1, ANY, ANY))).isEqualTo(second);
    assertThat(log.read(new LogQuery(guest, -2, 1, ANY, ANY))).isEqualTo(second);
    assertThat(
            log.read(new LogQuery(Optional.empty(), 0, 0, OptionalLong.of(3), OptionalLong.of(4)))
                .lines())
        .extracting(FirewallLog.Line::t)
        .containsExactly(line(0, 3), line(100, 4));
  }

  /** Gives VMID 100 to a new guest. */
  private GuestIdentities nextGuest() throws IOException {
    Path pve = directory.resolve("pve");
    Path guests = Files.createDirectories(pve.resolve("nodes/a/qemu-server"));
    Files.writeString(guests.resolve("100.conf"), "smbios1: uuid=" + UUID.randomUUID() + "\n");
    return new GuestIdentities(pve);
  }

  @Test
  void aGuestDoesNotSeeTheLinesOfAFormerOneWhateverTheirTimes() throws IOException {
    FirewallLog log = new FirewallLog(directory);
    VmId vmid = new VmId(100);
    LogQuery all = new LogQuery(Optional.of(vmid), 0, 0, ANY, ANY);
    log.begin(vmid, nextGuest());
    log.write(List.of(line(100, 9), line(100, 9)));
    GuestIdentities identities = nextGuest();
    assertThat(log.readOfPresentGuest(all, identities).lines()).isEmpty();

    log.begin(vmid, identities);
    log.write(List.of(line(100, 1)));
    log.begin(vmid, identities);
    assertThat(log.readOfPresentGuest(all, identities))
        .isEqualTo(new FirewallLog.Page(1, List.of(new FirewallLog.Line(1, line(100, 1)))));
    assertThat(log.read(all).total()).isEqualTo(3);
  }

  @Test
  void rotationKeepsTheNewestLinesInOrder() throws IOException {
    RotatedLog log = new RotatedLog(directory.resolve("log"), 4);
    for (int i = 1; i <= 7; i++) {
      log.append(List.of("" + i));
    }
    List<String> lines = new ArrayList<>();
    log.read(lines::add);
    assertThat(lines).containsExactly("5", "6", "7");
  }

  @Test
  void aLineThatACrashHasCutIsNotContinued() throws IOException {
    Path file = Files.writeString(directory.resolve("log"), "100 6 ta");
    new RotatedLog(file, 100).append(List.of("101"));
    assertThat(file).hasContent("100 6 ta\n101\n");
  }

  @Test
  void portsAreFoundBehindExtensionHeaders() {
    assertThat(PacketText.of(ByteBuffer.wrap(HexFormat.of().parseHex(PACKET))))
        .startsWith(" SRC=2001:db8::1 DST=2001:db8::2 ")
        .endsWith(" PROTO=TCP SPT=49152 DPT=22 SEQ=4294967295 ACK=0 WINDOW=1024 SYN");
  }

  @Property(tries = 300)
  void aDamagedPacketGivesOnePlainLine(@ForAll long seed) {
    Random random = new Random(seed);
    byte[] packet = HexFormat.of().parseHex(PACKET);
    random.ints(12, 0, packet.length).forEach(at -> packet[at] = (byte) random.nextInt());
    assertThat(PacketText.of(ByteBuffer.wrap(packet, 0, random.nextInt(packet.length + 1))))
        .matches("[\\w =.:]+");
  }
}
