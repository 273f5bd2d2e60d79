<script lang="ts">
  // The BMCs and PDUs.
  import { live } from '../api/live.svelte';
  import { call, isRoot } from '../api/session.svelte';
  import { confirm, open } from '../frame/dialogs.svelte';
  import { changed, mayChange } from '../ha/ha';
  import Problem from '../ha/Problem.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import type { Column } from '../ui/columns';
  import { say } from '../ui/messages';
  import Section from '../ui/Section.svelte';
  import Table from '../ui/Table.svelte';
  import { list, t } from '../ui/words';
  import DeviceDialog from './DeviceDialog.svelte';
  import { outletsOf, type FenceDevice } from './devices';
  import TestDevice from './TestDevice.svelte';

  const { nodes }: { nodes: string[] } = $props();

  const devices = live<FenceDevice[]>(() => '/cluster/ha/quorate/fence', 15);
  const bare = $derived(nodes.find(node => !devices.data?.some(device => node in outletsOf(device.nodes))));

  const nodesText = (device: FenceDevice) =>
    list(
      Object.entries(outletsOf(device.nodes)).map(([node, outlet]) => (outlet ? t('{node} (outlet {outlet})', { node, outlet }) : node)),
    );
  const columns: Column<FenceDevice>[] = [
    { id: 'device', label: t('Name'), text: device => device.device },
    { id: 'agent', label: t('Fence agent'), text: device => device.agent },
    { id: 'ip', label: t('Address'), text: device => device.ip ?? '' },
    { id: 'user', label: t('User'), text: device => device.username ?? '', optional: true },
    { id: 'nodes', label: t('Nodes'), text: nodesText },
    { id: 'priority', label: t('Priority'), text: device => String(device.priority ?? ''), right: true },
  ];

  const edit = (device: FenceDevice, cipher?: number) => open(DeviceDialog, { device, nodes, cipher });
  const test = (device: FenceDevice) =>
    open(TestDevice, { device: device.device, useCipher: isRoot() ? (cipher: number) => edit(device, cipher) : undefined });
  const remove = (device: FenceDevice) =>
    confirm({
      title: t('Remove the fence device {name}', { name: device.device }),
      text: t(
        'The device and its stored credentials are removed. The failover of a node without a fence device can take more than two minutes.',
      ),
      lines: device.nodes.length ? [nodesText(device)] : [],
      action: t('Remove'),
      run: () => call('DELETE', `/cluster/ha/quorate/fence/${encodeURIComponent(device.device)}`).then(changed),
    });
  const actions = (device: FenceDevice) => [
    ...(mayChange() ? [{ label: t('Test'), hint: t('queries the power state without changing it'), run: () => test(device) }] : []),
    ...(isRoot()
      ? [
          { label: t('Edit…'), run: () => edit(device) },
          { label: t('Remove…'), danger: true, run: () => remove(device) },
        ]
      : []),
  ];
</script>

{#snippet end()}
  {#if isRoot()}<button class="button is-main" disabled={!nodes.length} onclick={() => open(DeviceDialog, { nodes, node: bare })}>
      {t('Add a fence device')}
    </button>{:else}{t('Only root@pam can change fence devices.')}{/if}
{/snippet}
{#snippet name(device: FenceDevice)}{device.device}<Problem text={say(device, 'problem')} />{/snippet}

<Section title={t('Fence devices')} {end}>
  <Awaited of={devices} />
  {#if devices.data?.length === 0}<p class="empty">
      {t('No fence devices. With one for each node, guests fail over in seconds instead of minutes.')}
    </p>{/if}
  {#if devices.data?.length}<Table
      name="fence-devices"
      label={t('Fence devices')}
      rows={devices.data}
      key={device => device.device}
      {columns}
      cells={{ device: name }}
      {actions}
    />{/if}
</Section>
