<script lang="ts">
  import { lookAgain } from '../api/live.svelte';
  import { call } from '../api/session.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field, { type Flaw } from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { ended, label } from './actions';
  import type { Guest } from './guests';

  const { guest, close }: { guest: Guest; close: () => void } = $props();

  const stamp = new Date().toISOString().slice(0, 16).replace('T', '-').replace(':', '');
  let snapname = $state(`s${stamp}`);
  let description = $state('');

  const check = (value: string): Flaw | undefined => (/^[A-Za-z][A-Za-z0-9_-]{1,39}$/.test(value) ? undefined : { text: t('Start with a letter; use only letters, digits, - and _.') });

  async function take() {
    await ended(await call<string>('POST', `/nodes/${guest.node}/qemu/${guest.vmid}/snapshot`, { snapname, ...(description ? { description } : {}) }));
    lookAgain();
  }
</script>

<Dialog title={t('Take a snapshot of {guest}', { guest: label(guest) })} action={t('Take snapshot')} run={take} {close}>
  <p>{t('The snapshot contains the disks and the configuration, but not the RAM: after a rollback, the guest boots as after a power failure.')}</p>
  <Field name="snapname" label={t('Name')} bind:value={snapname} {check} />
  <Field name="description" label={t('Description')} bind:value={description} />
</Dialog>
