// Property strings: "virtio=BC:24:11:2E:C5:01,bridge=vmbr0,tag=20".

export type Parts = Map<string, string>;

/** @param first the name of a part that is written without one */
export function partsOf(text: string, first: string): Parts {
  return new Map(
    text
      .split(',')
      .filter(Boolean)
      .map((part): [string, string] => {
        const at = part.indexOf('=');
        return at < 0 ? [first, part] : [part.slice(0, at), part.slice(at + 1)];
      }),
  );
}

/** Parts without a value are left out. */
export function written(parts: Parts, first: string): string {
  return [...parts]
    .filter(([, value]) => value !== '')
    .map(([name, value]) => (name === first ? value : `${name}=${value}`))
    .join(',');
}

/** The drives, empty and with their other options. One that has been removed or has become a disk meanwhile is left alone. */
export function withoutCds(config: Record<string, unknown>, drives: string[]): Record<string, string> {
  const cds = drives.map(drive => [drive, partsOf(String(config[drive] ?? ''), 'file')] as const).filter(([, parts]) => parts.get('media') === 'cdrom');
  return Object.fromEntries(cds.map(([drive, parts]) => [drive, written(parts.set('file', 'none').set('size', ''), 'file')]));
}
