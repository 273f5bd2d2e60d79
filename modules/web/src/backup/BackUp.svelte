<script lang="ts">
  // Backs up one or more guests, each on its own node.
  import { filled } from '../api/edit';
  import { confirm } from '../frame/dialogs.svelte';
  import { label, type Guest } from '../guests/guests';
  import { targetsOn, withRoom, type Storage } from '../guests/storages';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { grouped } from '../ui/grouped';
  import { n, t } from '../ui/words';
  import { compressions, formats, modeHint, modes } from './jobs';
  import { startOn } from './runs';
  import { beforeSubmit } from '../ui/choices.svelte';
  import EnableContent from '../storage/EnableContent.svelte';
  import { DATASTORE } from '../storage/volumes';
  import BootTestField from './BootTestField.svelte';
  import FullReadField from './FullReadField.svelte';

  const { guests, close }: { guests: Guest[]; close: () => void } = $props();

  let storage = $state('');
  let mode = $state('snapshot');
  let compress = $state('zstd');
  let format = $state('');
  let notes = $state('');
  let kept = $state(false);
  let storages = $state.raw<Storage[]>([]);
  let trouble = $state('');
  let tested = $state(false);
  let fullRead = $state(false);

  const datastore = $derived(storages.find(each => each.storage === storage)?.type === DATASTORE);

  // svelte-ignore state_referenced_locally
  const [chosen, lost] = [guests.filter(guest => guest.status !== 'unknown'), guests.filter(guest => guest.status === 'unknown')];
  const places = grouped(chosen, guest => guest.node);
  const started = new Map<string, string>();
  const title =
    chosen.length === 1 ? t('Back up {guest}', { guest: label(chosen[0]) }) : n(chosen.length, 'Back up {n} guest', 'Back up {n} guests');

  // The storages available on all of the guests' nodes.
  const load = () =>
    Promise.all([...places.keys()].map(node => targetsOn(node, 'backup'))).then(
      ([first = [], ...others]) => {
        storages = first.filter(each => !each['read-only'] && others.every(other => other.some(one => one.storage === each.storage)));
        storage = (storages.find(each => each.shared) ?? storages[0])?.storage ?? '';
        trouble = storage
          ? ''
          : t(
              'No active storage accepts your backups. A storage needs the content type Backups, and you need the privilege Datastore.AllocateSpace on it.',
            );
      },
      (error: Error) => (trouble = error.message),
    );
  beforeSubmit(load());

  async function save() {
    if (!storage) {
      throw new Error(trouble);
    }
    const options = filled({
      storage,
      mode,
      ...(datastore ? { 'boot-test': tested ? '1' : '', 'full-read': fullRead ? '1' : '' } : { compress, 'archive-format': format }),
      'notes-template': notes.replaceAll('\\', '\\\\'),
      protected: kept ? '1' : '',
      remove: '0',
    });
    const run = () =>
      startOn(
        [...places].map(([node, own]) => [node, { vmid: own.map(guest => guest.vmid).join(','), ...options }]),
        started,
      );
    const interrupted = chosen.filter(
      guest => guest.status !== 'stopped' && (mode === 'stop' || (mode === 'suspend' && guest.type === 'lxc')),
    );
    if (interrupted.length === 0) {
      return run();
    }
    confirm({ title, text: modeHint(mode), lines: interrupted.map(label), action: t('Back up'), run });
    return false;
  }
</script>

<Dialog {title} action={t('Back up')} run={save} {close}>
  {#if lost.length}<p>{t('Left out, because their status is unknown: {guests}', { guests: lost.map(label).join(', ') })}</p>{/if}
  <Field
    name="storage"
    label={t('Storage')}
    bind:value={storage}
    options={withRoom(storages)}
    hint={t('No older backup is pruned.')}
    warning={trouble}
  />
  {#if trouble && chosen.length}<EnableContent node={chosen[0].node} content="backup" enabled={load} />{/if}
  <Field name="mode" label={t('Mode')} bind:value={mode} options={modes()} hint={modeHint(mode)} />
  {#if !datastore}
    <div class="pair even">
      <Field name="compress" label={t('Compression')} bind:value={compress} options={compressions()} />
      {#if chosen.some(guest => guest.type === 'qemu')}<Field
          name="archive-format"
          label={t('Archive format of VMs')}
          bind:value={format}
          options={[{ value: '', label: t('Default') }, ...formats()]}
        />{/if}
    </div>
  {:else if chosen.some(guest => guest.type === 'qemu')}
    <BootTestField bind:checked={tested} />
  {/if}
  {#if datastore}<FullReadField bind:checked={fullRead} />{/if}
  <Field name="notes-template" label={t('Notes')} bind:value={notes} placeholder={t('before the update')} />
  <Check
    name="protected"
    label={t('Protected')}
    hint={t('A protected backup is never pruned, and cannot be removed.')}
    bind:checked={kept}
  />
</Dialog>
