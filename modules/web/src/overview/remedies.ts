// The buttons of a finding: the page that deals with it, and its remedy where the console has one.
import { current } from '../api/session.svelte';
import { openLazily } from '../frame/dialogs.svelte';
import { t } from '../ui/words';
import type { Finding } from './report';

export interface Remedy {
  label: string;
  href?: string;
  run?: () => void;
}

const PAGES: [id: RegExp, href: string, label: () => string][] = [
  [/^(ha|fence-devices|watchdogs)\//, '#/ha', () => t('High availability')],
  [/^failover\//, '#/what-if', () => t('What if')],
  [/^ceph\//, '#/ceph', () => 'Ceph'],
  [/^backups\//, '#/backup', () => t('Backup')],
  [/^replication\//, '#/replication', () => t('Replication')],
  [/^configuration\//, '#/health', () => t('Details')],
];

function subject({ vmid, storage, node }: Finding): Remedy[] {
  if (vmid) {
    return [{ label: t('Open guest'), href: `#/guest/${vmid}` }];
  }
  if (storage) {
    return [{ label: t('Open storage'), href: `#/storage/${encodeURIComponent(storage)}${node ? `?node=${node}` : ''}` }];
  }
  return node ? [{ label: t('Open node'), href: `#/node/${node}` }] : [];
}

export function remedies(finding: Finding): Remedy[] {
  const page = PAGES.filter(([id]) => id.test(finding.id)).map(([, href, label]) => ({ label: label(), href }));
  const witness = finding.id === 'quorum/margin' && current()?.user === 'root@pam';
  return [...page, ...subject(finding), ...(witness ? [{ label: t('Add a QDevice…'), run: () => openLazily(() => import('../nodes/Witness.svelte'), {}) }] : [])];
}
