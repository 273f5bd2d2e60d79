package org.quorate.lab.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;

/** A bootable raw disk that counts its boots in its second sector and names its owner. */
final class BootCounterImage {
  private static final int SECTOR = 512;
  private static final int SIZE = 1 << 20;

  /** Real-mode code; the BIOS passes the boot drive in DL. */
  private static final String BOOT_CODE =
      "31c08ed88ec0" // xor ax,ax; mov ds,ax; mov es,ax
          + "bb007eb90200b600" // buffer 0x7e00; cylinder 0, sector 2, head 0
          + "b80102cd13" // int 0x13: read one sector
          + "fe06007e" // inc byte [0x7e00]
          + "b80103cd13" // int 0x13: write it back
          + "f4ebfd"; // halt for ever

  private BootCounterImage() {}

  /** The whole disk after that many boots; each character stands for a byte. */
  static String content(String owner, int boots) {
    byte[] disk = new byte[SIZE];
    byte[] code = HexFormat.of().parseHex(BOOT_CODE);
    System.arraycopy(code, 0, disk, 0, code.length);
    disk[SECTOR - 2] = 0x55;
    disk[SECTOR - 1] = (byte) 0xaa;
    disk[SECTOR] = (byte) boots;
    byte[] name = owner.getBytes(ISO_8859_1);
    for (int at = 2 * SECTOR; at < SIZE; at++) {
      disk[at] = name[at % name.length];
    }
    return new String(disk, ISO_8859_1);
  }

  static int boots(String content) {
    return content.charAt(SECTOR);
  }
}
