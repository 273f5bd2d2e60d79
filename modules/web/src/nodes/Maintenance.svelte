<script lang="ts">
  // Before maintenance mode: which guests the server will migrate, and which it cannot.
  import type { MaintenancePreview } from '../api/answers';
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { guestsIn, type Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import Check from '../ui/Check.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import Icon from '../ui/Icon.svelte';
  import { say } from '../ui/messages';
  import { list, n, t } from '../ui/words';
  import LeftGuests from './LeftGuests.svelte';
  import { vmidOf } from './maintenance';

  const { node, resources, close }: { node: string; resources: Answer<Resource[]>; close: () => void } = $props();

  const audits = mayOn('/', 'Sys.Audit');
  const preview = live<MaintenancePreview>(() => (audits ? `/cluster/ha/quorate/node-maintenance/${node}` : ''), 5);
  const staying = $derived(preview.data?.guests.filter(guest => guest.stays) ?? []);
  const guests = $derived(guestsIn(resources.data));
  const leaving = $derived(preview.data?.guests.filter(guest => !guest.stays).map(vmidOf) ?? []);
  const named = (vmid: number) => `${guests.find(guest => guest.vmid === vmid)?.name ?? ''} (${vmid})`;
  const ceph = $derived(preview.data && say(preview.data, 'ceph-obstacle'));
  let force = $state(false);

  async function run() {
    await call('POST', `/cluster/ha/quorate/node-maintenance/${node}`, { action: 'enable', ...(ceph && force ? { force: '1' } : {}) });
    lookAgain(/ha|resources|health/);
  }
</script>

<Confirm
  title={t('Put {node} into maintenance mode', { node })}
  text={t('HA migrates its guests to other nodes, and back after the maintenance. VMs keep running; containers are restarted.')}
  action={t('Enter maintenance mode')}
  {run}
  {close}
>
  {#if audits}<Awaited of={preview} rows={2} />{/if}
  {#if preview.data?.guests.length === 0}<p>{t('No guests are running on this node.')}</p>{/if}
  {#if leaving.length}<p>
      <Icon shape="ok" tone="ok" />
      {n(leaving.length, '{n} guest will leave: {names}.', '{n} guests will leave: {names}.', { names: list(leaving.map(named)) })}
    </p>{/if}
  {#if staying.length}
    <p>
      <Icon shape="warn" tone="warn" /> <b>{n(staying.length, '{n} guest will stay on the node:', '{n} guests will stay on the node:')}</b>
    </p>
    <LeftGuests left={staying} {resources} />
  {/if}
  {#if ceph}
    <p><Icon shape="warn" tone="bad" /> {t('Ceph cannot tolerate the downtime of {node} now: {reason}', { node, reason: ceph })}</p>
    <Check
      name="force"
      label={t('Enter maintenance mode anyway')}
      hint={t('Guest I/O blocks while the node is down.')}
      bind:checked={force}
    />
  {/if}
</Confirm>
