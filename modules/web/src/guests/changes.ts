// What was changed of a guest's configuration, from the history of its file.

export interface HistoryRow {
  number: number;
  time: number;
  user: string;
  change: string;
  /** Lines with + and -, as diff writes them. */
  diff?: string;
}

export interface Changed {
  key: string;
  /** Undefined = there was none. */
  before?: string;
  after?: string;
}

/** Data or identity hang on these: an old text does not bring them back. */
const LASTING = /^(?:ide|sata|scsi|virtio|unused|efidisk|tpmstate)\d+$|^(?:lock|parent|template|vmgenid|smbios1|meta|runningmachine|vmstate)$/;

/** What the API shows in place of a password. Sending it back restores nothing. */
const MASK = '**********';

/** The options that a change touched; none when it was a snapshot's, or began or ended what waits for the next start. */
export function changed(diff: string): Changed[] {
  if (/^[-+]\[/m.test(diff)) {
    return [];
  }
  const found = new Map<string, Changed>();
  for (const [, sign, key, value] of diff.matchAll(/^([-+])([a-z][a-z0-9_-]*): (.*)$/gm)) {
    found.set(key, { ...(found.get(key) ?? { key }), [sign === '-' ? 'before' : 'after']: value });
  }
  return [...found.values()].filter(({ before, after }) => before !== after);
}

/**
 * What takes a change back, as options to set; undefined when it cannot be taken back, or was changed again since.
 * A new option is not taken away: in the part of what waits, it may stand before one that is in force.
 */
export function inverse(changes: Changed[], now: Record<string, string | number>): Record<string, string> | undefined {
  const possible = changes.length > 0 && changes.every(({ key, before, after }) => before !== undefined && before !== MASK && !LASTING.test(key) && String(now[key] ?? '') === (after ?? ''));
  return possible ? Object.fromEntries(changes.map(({ key, before }) => [key, before ?? ''])) : undefined;
}
