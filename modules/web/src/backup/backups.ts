// What can be done with a backup.
import { lookAgain } from '../api/live.svelte';
import { call, isRoot, may, mayOn } from '../api/session.svelte';
import { confirm, openLazily } from '../frame/dialogs.svelte';
import { attempt } from '../frame/messages.svelte';
import { label, type Guest, type Resource } from '../guests/guests';
import { removeVolume } from '../storage/removal';
import { fileName, inDatastore, storagePath, volumeActions, type Stored } from '../storage/volumes';
import type { Choice } from '../ui/choice';
import { moment } from '../ui/units';
import { t } from '../ui/words';

/** A renamed archive has no subtype. */
export const typeOf = (backup: Stored) => backup.subtype ?? (/^(?:vzdump-(?:lxc|openvz)|ct\/)/.test(fileName(backup)) ? 'lxc' : 'qemu');

/** A backup of the cluster's configuration, or of a host in a datastore of Proxmox Backup Server. */
const isOfHost = (backup: Stored) => fileName(backup).startsWith('host/');

/** Whether a VM can run straight from it, as in a live restore or a boot test. */
export const isBootable = (backup: Stored) => fileName(backup).startsWith('vm/');

/** "web-01 (100) of 3 Jan, 02:00:00" */
export const describe = (backup: Stored, guest?: Guest) =>
  backup.vmid
    ? t('{guest} of {time}', { guest: label(guest ?? { name: '', vmid: backup.vmid }), time: moment(backup.ctime ?? 0) })
    : fileName(backup);

export async function changeBackup(backup: Stored, changes: { notes: string } | { protected: string }) {
  await call('PUT', `${storagePath(backup)}/content/${encodeURIComponent(backup.volid)}`, changes);
  lookAgain(/content/);
}

const protect = (backup: Stored, name: string) =>
  attempt(t('Could not change the backup {name}', { name }), () => changeBackup(backup, { protected: '1' }));

const unprotect = (backup: Stored, name: string) =>
  confirm({
    title: t('Remove the protection of the backup {name}', { name }),
    text: t('The next pruning deletes the archive, unless the retention keeps it.'),
    action: t('Remove protection'),
    run: () => changeBackup(backup, { protected: '0' }),
  });

const verify = (backup: Stored) =>
  attempt(t('Could not verify {volume}', { volume: backup.volid }), async () => {
    const task = await call<string>('POST', `${storagePath(backup)}/quorate/verify-backup`, { volume: backup.volid });
    lookAgain(/tasks/);
    location.hash = `#/task/${task}`;
  });

const testBoot = (backup: Stored) =>
  attempt(t('Could not test {volume}', { volume: backup.volid }), async () => {
    const task = await call<string>('POST', `${storagePath(backup)}/boot-test`, { volume: backup.volid });
    lookAgain(/tasks/);
    location.hash = `#/task/${task}`;
  });

function inspections(backup: Stored, name: string): Choice[] {
  const choices: Choice[] = [];
  if (!isOfHost(backup)) {
    if (inDatastore(backup)) {
      choices.push({ label: t('Restore files…'), run: () => openLazily(() => import('./FileRestore.svelte'), { backup, name }) });
    }
    choices.push({ label: t('Show configuration'), run: () => openLazily(() => import('./SavedConfig.svelte'), { backup, name }) });
  }
  if (backup.vmid || inDatastore(backup)) {
    choices.push({ label: t('Verify'), hint: t('reads the archive and compares its checksums'), run: () => verify(backup) });
  }
  if (isBootable(backup)) {
    choices.push({ label: t('Run a boot test'), hint: t('starts a temporary copy without a network'), run: () => testBoot(backup) });
  }
  return choices;
}

/** Why a backup cannot replace its guest now; empty if it can. */
function obstacle(backup: Stored, guest: Guest): string {
  if (!backup.shared && backup.node !== guest.node) {
    return t('the backup is on {node}, the guest on {other}', { node: backup.node, other: guest.node });
  }
  if (guest.status === 'unknown') {
    return t('status unknown');
  }
  return guest.status === 'stopped' ? '' : t('shut the guest down first');
}

/** @param guest the guest that has the backup's ID now */
export function backupActions(backup: Stored, resources: Resource[], guest?: Guest): Choice[] {
  const name = describe(backup, guest);
  const offered = volumeActions('backup', privilege =>
    mayOn(privilege.startsWith('VM.') ? `/vms/${backup.vmid}` : `/storage/${backup.storage}`, privilege),
  );
  const restore = (over?: Guest) => openLazily(() => import('./Restore.svelte'), { backup, name, resources, over });
  const choices: Choice[] = [];
  if (may('VM.Allocate') && !isOfHost(backup)) {
    choices.push({ label: t('Restore as a new guest…'), run: () => restore() });
  }
  if (guest && guest.type === typeOf(backup) && offered.restore) {
    const why = obstacle(backup, guest);
    choices.push({
      label: t('Restore over {guest}…', { guest: label(guest) }),
      hint: why,
      disabled: Boolean(why),
      run: () => restore(guest),
    });
  }
  if (isOfHost(backup) ? isRoot() : offered.remove) {
    choices.push(...inspections(backup, name), ...(backup.readOnly ? [] : modifications(backup, name)));
  }
  return choices;
}

function modifications(backup: Stored, name: string): Choice[] {
  return [
    { label: t('Edit notes…'), run: () => openLazily(() => import('./BackupNotes.svelte'), { backup, name }) },
    { label: t('Protected'), checked: Boolean(backup.protected), run: () => (backup.protected ? unprotect : protect)(backup, name) },
    {
      label: t('Remove…'),
      danger: true,
      disabled: Boolean(backup.protected || backup.pinned?.length),
      hint: backup.protected ? t('it is protected') : backup.pinned?.length ? t('a restore is using it') : undefined,
      run: () =>
        removeVolume(backup, {
          title: t('Remove the backup {name}', { name }),
          text: inDatastore(backup)
            ? t('The backup is deleted, which cannot be undone. The garbage collection frees its space.')
            : t('The archive is deleted, which cannot be undone.'),
        }),
    },
  ];
}
