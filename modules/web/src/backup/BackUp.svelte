<script lang="ts">
  // Backs up one or more guests, each on its own node.
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import { label } from '../guests/actions';
  import type { Guest } from '../guests/guests';
  import { targetsOn, withRoom, type Storage } from '../guests/storages';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { grouped } from '../ui/grouped';
  import { n, t } from '../ui/words';

  const { guests, close }: { guests: Guest[]; close: () => void } = $props();

  let storage = $state('');
  let notes = $state('');
  let kept = $state(false);
  let storages = $state.raw<Storage[]>([]);

  // What is saved is what was chosen, wherever it is meanwhile.
  // svelte-ignore state_referenced_locally
  const saved = guests.filter(guest => !guest.template);
  const places = grouped(saved, guest => guest.node);

  /** The storages available on all of the guests' nodes. */
  const looked = Promise.all([...places.keys()].map(node => targetsOn(node, 'backup'))).then(([first = [], ...others]) => {
    storages = first.filter(each => others.every(other => other.some(one => one.storage === each.storage)));
    storage = (storages.find(each => each.shared) ?? storages[0])?.storage ?? '';
  });

  async function save() {
    await looked;
    if (!storage) {
      throw new Error(t('No storage accepts backups: add "backup" to the content types of a storage.'));
    }
    const begun = [...places].map(([node, own]) => call<string>('POST', `/nodes/${node}/vzdump`, { vmid: own.map(guest => guest.vmid).join(','), storage, compress: 'zstd', 'notes-template': notes || '{{guestname}}', ...(kept ? { protected: '1' } : {}) }));
    const tasks = await Promise.all(begun);
    lookAgain(/tasks/);
    location.hash = tasks.length === 1 ? `#/task/${tasks[0]}` : '#/tasks';
  }
</script>

<Dialog title={saved.length === 1 ? t('Back up {guest}', { guest: label(saved[0]) }) : n(saved.length, 'Back up {n} guest', 'Back up {n} guests')} action={t('Back up')} run={save} {close}>
  <p>{n(saved.length, 'The guest keeps running during the backup.', 'The guests keep running; each node backs up its guests one at a time.')}</p>
  <Field name="storage" label={t('Storage')} bind:value={storage} options={withRoom(storages)} />
  <Field name="notes-template" label={t('Notes')} bind:value={notes} placeholder={t('before the update')} />
  <label class="check"><input type="checkbox" bind:checked={kept} /> {t('Protected (never pruned)')}</label>
</Dialog>
