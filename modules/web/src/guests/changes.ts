// A guest's configuration changes, from its file's history.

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

/** Data or identity depend on these options, so restoring the old text would not restore them. */
const LASTING = /^(?:ide|sata|scsi|virtio|unused|efidisk|tpmstate)\d+$|^(?:lock|parent|template|vmgenid|smbios1|meta|runningmachine|vmstate)$/;

/** What the API shows in place of a password. Sending it back restores nothing. */
const MASK = '**********';

/**
 * The options that a change affected; none for changes of snapshots or of the pending section's
 * header.
 */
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
 * The options that undo a change; undefined if it cannot be undone or was changed again. A new
 * option is not removed, because in the pending section it may override an active one.
 */
export function inverse(changes: Changed[], now: Record<string, string | number>): Record<string, string> | undefined {
  const possible = changes.length > 0 && changes.every(({ key, before, after }) => before !== undefined && before !== MASK && !LASTING.test(key) && String(now[key] ?? '') === (after ?? ''));
  return possible ? Object.fromEntries(changes.map(({ key, before }) => [key, before ?? ''])) : undefined;
}
