<script lang="ts">
  // Takes a snapshot, or edits the description of one.
  import type { FeatureSupport } from '../api/answers';
  import { filled } from '../api/edit';
  import { live, lookAgain } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { call } from '../api/session.svelte';
  import Check from '../ui/Check.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field, { type Flaw } from '../ui/Field.svelte';
  import Icon from '../ui/Icon.svelte';
  import { size } from '../ui/units';
  import { t } from '../ui/words';
  import { label, pathOf, type Guest } from './guests';
  import { taskWaiter } from './operations';
  import { proposedName, type Snapshot } from './snapshots';

  const { guest, snapshot, close }: { guest: Guest; snapshot?: Snapshot; close: () => void } = $props();

  let snapname = $state(proposedName(new Date()));
  // svelte-ignore state_referenced_locally
  let description = $state(snapshot?.description?.trimEnd() ?? '');
  let withRam = $state(false);

  const hasRam = $derived(guest.type === 'qemu' && guest.status === 'running');
  const support = live<FeatureSupport>(() => (snapshot ? '' : `${pathOf(guest)}/feature?feature=snapshot`), 60);
  const unsupported = $derived(support.data?.hasFeature === 0);
  const wait = taskWaiter();

  const check = (value: string): Flaw | undefined =>
    /^[A-Za-z][A-Za-z0-9_-]{1,39}$/.test(value) ? undefined : { text: t('Use 2 to 40 letters, digits, - and _, starting with a letter.') };

  async function take() {
    const flaw = check(snapname);
    if (flaw) {
      throw new ApiError(0, '', { snapname: flaw.text });
    }
    await wait(await call<string>('POST', `${pathOf(guest)}/snapshot`, filled({ snapname, description, vmstate: withRam ? '1' : '' })));
  }

  async function describe(name: string) {
    await call('PUT', `${pathOf(guest)}/snapshot/${encodeURIComponent(name)}/config`, { description });
    lookAgain(/snapshot/);
  }
</script>

{#if snapshot}
  <Dialog
    title={t('Edit the snapshot {name} of {guest}', { name: snapshot.name, guest: label(guest) })}
    action={t('Save')}
    run={() => describe(snapshot.name)}
    {close}
  >
    <Field name="description" label={t('Description')} type="area" bind:value={description} />
  </Dialog>
{:else}
  <Dialog
    title={t('Take a snapshot of {guest}', { guest: label(guest) })}
    action={unsupported ? undefined : t('Take snapshot')}
    lasting
    run={take}
    {close}
  >
    {#if unsupported}
      <p>
        <Icon shape="warn" tone="warn" />
        {guest.type === 'lxc'
          ? t('Snapshots need all volumes on thin LVM, ZFS, btrfs or Ceph RBD. Move the container’s volumes there first.')
          : t(
              'Snapshots need all disks in the format qcow2, or on thin LVM, ZFS, btrfs or Ceph RBD. Move the other disks first. A TPM state counts as a disk, and is created in the format raw.',
            )}
      </p>
    {:else}
      <Field name="snapname" label={t('Name')} bind:value={snapname} {check} />
      {#if hasRam}
        <Check
          name="vmstate"
          label={t('Include RAM')}
          bind:checked={withRam}
          hint={t(
            'The VM is paused while up to {size} are written, and resumes from this state after a rollback. Without RAM, it boots as after a power failure.',
            { size: size(guest.maxmem) },
          )}
        />
      {/if}
      <Field name="description" label={t('Description')} type="area" bind:value={description} />
    {/if}
  </Dialog>
{/if}
