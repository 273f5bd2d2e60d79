// A guest's configuration changes, from its file's history.
import type { FileChangeRow } from '../api/answers';
import type { Config } from './hardware';

export type HistoryRow = FileChangeRow;

export interface Changed {
  key: string;
  /** Undefined = there was none. */
  before?: string;
  after?: string;
  /** It takes effect at the guest's next start. */
  pending?: boolean;
}

/** Data or identity depend on these options, so restoring the old text would not restore them. */
const LASTING = /^(?:ide|sata|scsi|virtio|unused|efidisk|tpmstate|mp)\d+$|^(?:rootfs|template|description)$/;

/** Bookkeeping, which no user has set. */
const INTERNAL = /^(?:lock|parent|vmgenid|smbios1|meta|digest|snapstate|snaptime|vmstate|running[\w-]+|delete|force-delete)$/;

/** What the API shows in place of a password. Sending it back restores nothing. */
const MASK = '**********';

/** The options that a change affected; none for a guest's creation or changes of snapshots, and no bookkeeping. */
export function changed(diff: string): Changed[] {
  if (/^[-+]\[(?!pending\]|\w+:)|^-lock: (?:create|clone)$/im.test(diff)) {
    return [];
  }
  const found = new Map<string, Changed>();
  let section = '';
  for (const line of diff.split('\n')) {
    section = /^[-+ ]\[(.+)\]$/.exec(line)?.[1].toLowerCase() ?? section;
    const [, sign, key = 'description', value] = /^([-+])(?:#|([a-z][a-z0-9_-]*): )(.*)$/.exec(line) ?? [];
    if (!sign || INTERNAL.test(key)) {
      continue;
    }
    if (section === '') {
      found.set(key, { ...(found.get(key) ?? { key }), [sign === '-' ? 'before' : 'after']: value });
    } else if (/^(?:pve:)?pending$/.test(section) && sign === '+' && !found.has(key)) {
      found.set(key, { key, after: value, pending: true });
    }
  }
  // Notes have several lines: they are not removed when one of them is.
  return [...found.values()]
    .filter(({ before, after }) => before !== after)
    .map(change => (change.key === 'description' ? { key: change.key, after: '' } : change));
}

/**
 * The options that undo a change; undefined if it cannot be undone or was changed again. A new
 * option is not removed, because in the pending section it may override an active one.
 */
export function inverse(changes: Changed[], now: Config): Record<string, string> | undefined {
  const possible =
    changes.length > 0 &&
    changes.every(
      ({ key, before, after }) => before !== undefined && before !== MASK && !LASTING.test(key) && String(now[key] ?? '') === (after ?? ''),
    );
  return possible ? Object.fromEntries(changes.map(({ key, before }) => [key, before ?? ''])) : undefined;
}
