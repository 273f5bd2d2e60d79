<script lang="ts">
  // Powers on an offline node through its fence device, or else with Wake-on-LAN.
  import type { WakeOnLanState } from '../api/answers';
  import { live, lookAgain } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { FENCING, hasDevice, type Connection } from '../fencing/power';
  import Awaited from '../ui/Awaited.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import { t } from '../ui/words';

  const { node, close }: { node: string; close: () => void } = $props();

  const fences = mayOn('/', 'Sys.Audit') && mayOn('/', 'Sys.Console');
  const devices = live<Connection[]>(() => (fences ? FENCING : ''), 30);
  const fenced = $derived(hasDevice(devices.data, node));
  const asked = $derived(!fences || devices.data !== undefined);
  const wake = live<WakeOnLanState>(() => (asked && !fenced ? `/nodes/${node}/wakeonlan` : ''), 60);
  let sent = $state(false);

  async function run() {
    await (fenced ? call('POST', `/cluster/ha/quorate/fencing/${node}/on`) : call('POST', `/nodes/${node}/wakeonlan`));
    lookAgain(/resources|ha/);
    sent = true;
    return false;
  }
</script>

<Dialog
  title={t('Power on {node}', { node })}
  action={!sent && (fenced || wake.data?.configured) ? t('Power on') : undefined}
  {run}
  {close}
>
  {#if sent}
    <p role="status">{t('The command was sent. {node} shows as online when it has booted and joined the cluster.', { node })}</p>
  {:else if !asked}
    <Awaited of={devices} rows={1} />
  {:else if fenced}
    <p>{t('{node} is powered on through its fence device.', { node })}</p>
  {:else if !wake.data}
    <Awaited of={wake} rows={1} />
  {:else if wake.data.configured}
    <p>{t('A Wake-on-LAN packet is sent to {node}.', { node })}</p>
  {:else}
    <p>
      {fences
        ? t('{node} has neither a fence device nor a Wake-on-LAN address: power it on at the machine or through its BMC.', { node })
        : t('{node} has no Wake-on-LAN address, and you may not use fence devices.', { node })}
    </p>
  {/if}
</Dialog>
