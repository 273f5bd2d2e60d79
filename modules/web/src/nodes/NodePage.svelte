<script lang="ts">
  // One node: usage, guests and maintenance mode.
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import Charts from '../charts/Charts.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { guestsIn, nodesIn, sign, type Resource } from '../guests/guests';
  import type { HaRow } from '../overview/rows';
  import TaskTable from '../tasks/TaskTable.svelte';
  import type { Task } from '../tasks/tasks';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { duration, size, sizeOf } from '../ui/units';
  import { n, t } from '../ui/words';
  import HostParts from './HostParts.svelte';
  import Maintenance from './Maintenance.svelte';
  import Power from './Power.svelte';
  import RemoveNode from './RemoveNode.svelte';

  const { resources, id }: { resources: Answer<Resource[]>; id: string } = $props();

  interface Status {
    kversion: string;
    pveversion: string;
    loadavg: string[];
    cpuinfo: { model: string; cpus: number; sockets: number };
    rootfs: { used: number; total: number };
    swap: { used: number; total: number };
  }

  const node = $derived(nodesIn(resources.data).find(row => row.node === id));
  const online = $derived(node?.status === 'online');
  const status = live<Status>(() => (online ? `/nodes/${id}/status` : ''), 10);
  const tasks = live<Task[]>(() => (online ? `/nodes/${id}/tasks?limit=10` : ''), 5);
  const ha = live<HaRow[]>(() => '/cluster/ha/status/current', 5);
  const guests = $derived(guestsIn(resources.data).filter(guest => guest.node === id));
  const resting = $derived((ha.data ?? []).some(row => row.type === 'lrm' && row.node === id && /maintenance/.test(row.status)));

  const back = () =>
    attempt(t('Could not exit maintenance mode on {node}', { node: id }), async () => {
      await call('POST', `/cluster/ha/quorate/node-maintenance/${id}`, { action: 'disable' });
      lookAgain(/ha|resources/);
    });

  const powers = $derived(
    may('Sys.PowerMgmt')
      ? [
          { label: t('Reboot…'), run: () => open(Power, { node: id, command: 'reboot', guests }) },
          { label: t('Shut down…'), danger: true, run: () => open(Power, { node: id, command: 'shutdown', guests }) },
        ]
      : [],
  );

  const wake = () => attempt(t('Could not wake {node}', { node: id }), () => call('POST', `/nodes/${id}/wakeonlan`));
</script>

{#if !node}
  <Awaited of={resources} rows={8} />
  {#if resources.data}<p class="empty">{t('Node {id} does not exist.', { id })} <a href="#/">{t('Overview')}</a></p>{/if}
{:else}
  <div class="head">
    <Icon shape={online ? 'ok' : 'warn'} tone={online ? 'ok' : 'bad'} word={online ? t('online') : t('offline')} />
    <h1>{id}</h1>
    <span class="dim">{online ? t('online for {time}', { time: duration(node.uptime ?? 0) }) : t('offline')}</span>
    {#if resting}<span class="badge is-warn">{t('maintenance mode')}</span>{/if}
    <div class="actions">
      {#if online && may('Sys.Console')}
        <a class="button" data-key="c" href="#/shell/{id}">{t('Shell')}</a>
        {#if resting}<button class="button is-main" onclick={back}>{t('Exit maintenance mode')}</button>{:else}<button class="button" onclick={() => open(Maintenance, { node: id, guests })}>{t('Enter maintenance mode…')}</button>{/if}
        {#if powers.length}<Menu label={t('More')} about={id} choices={powers} />{/if}
      {:else if !online && may('Sys.Modify')}
        {#if may('Sys.PowerMgmt')}<button class="button" onclick={wake}>{t('Wake on LAN')}</button>{/if}
        <button class="button is-danger" onclick={() => open(RemoveNode, { node: id })}>{t('Remove from cluster…')}</button>
      {/if}
    </div>
  </div>
  {#if online}<Charts id="node/{id}" path="/nodes/{id}" total={node.maxmem} busy />{/if}
  <div class="columns c-2">
    <Section title={t('Guests')}>
      {#if guests.length === 0}<p class="empty">{t('No guests on this node.')}</p>{/if}
      <ul class="lines">
        {#each guests as guest (guest.id)}
          {@const { shape, tone, word } = sign(guest)}
          <li><Icon {shape} {tone} {word} /> <a class="name" href="#/guest/{guest.vmid}">{guest.name}</a> <span class="dim num">{guest.vmid}</span></li>
        {/each}
      </ul>
    </Section>
    <Section title={t('Host')}>
      {#if online}<Awaited of={status} rows={5} />{/if}
      {#if status.data}
        {@const host = status.data}
        <dl class="props">
          <div><dt>{t('Processors')}</dt><dd>{n(host.cpuinfo.cpus, '{n} core', '{n} cores')}, {host.cpuinfo.model}</dd></div>
          <div><dt>{t('Load')}</dt><dd class="num">{host.loadavg.join(', ')}</dd></div>
          <div><dt>{t('Memory')}</dt><dd>{size(node.maxmem)}</dd></div>
          <div><dt>{t('Swap')}</dt><dd>{sizeOf(host.swap.used, host.swap.total)}</dd></div>
          <div><dt>{t('Root file system')}</dt><dd>{sizeOf(host.rootfs.used, host.rootfs.total)}</dd></div>
          <div><dt>{t('Kernel')}</dt><dd>{host.kversion.replace(/^Linux version (\S+).*/s, '$1')}</dd></div>
          <div><dt>{t('Version')}</dt><dd>{host.pveversion}</dd></div>
        </dl>
      {/if}
    </Section>
  </div>
  {#if online && may('Sys.Audit')}<HostParts node={id} />{/if}
  {#if tasks.data}<Section title={t('Recent tasks')}><TaskTable tasks={tasks.data} {resources} /></Section>{/if}
{/if}
