<script lang="ts">
  // Ceph's health, remedies, OSDs, pools and monitors.
  import { live, lookAgain, type Answer } from '../api/live.svelte';
  import { call, current, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { ended } from '../guests/actions';
  import { onlineIn, type Resource } from '../guests/guests';
  import Awaited from '../ui/Awaited.svelte';
  import type { Choice } from '../ui/choice';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import Meter from '../ui/Meter.svelte';
  import Section from '../ui/Section.svelte';
  import { percent, size, sizeOf } from '../ui/units';
  import { n, t } from '../ui/words';
  import AddOsd from './AddOsd.svelte';
  import AddPool from './AddPool.svelte';
  import { osdsIn, verdict, type Daemon, type Osd, type Pool, type Trouble } from './ceph';
  import SetUpCeph from './SetUpCeph.svelte';

  const { resources }: { resources: Answer<Resource[]> } = $props();

  const nodes = $derived(onlineIn(resources.data).map(node => node.node));
  const node = $derived(nodes[0]);
  const health = live<Trouble[]>(() => '/cluster/ceph/health', 10);
  /** No further requests for a cluster without Ceph. */
  const path = $derived(health.data && node ? `/nodes/${node}/ceph` : '');
  const tree = live<{ root: Parameters<typeof osdsIn>[0] }>(() => (path ? `${path}/osd` : ''), 10);
  const pools = live<Pool[]>(() => (path ? `${path}/pool` : ''), 15);
  const monitors = live<Daemon[]>(() => (path ? `${path}/mon` : ''), 15);
  const osds = $derived(osdsIn(tree.data?.root).sort((a, b) => a.host.localeCompare(b.host) || a.id - b.id));
  const isRoot = current()?.user === 'root@pam';

  const act = (refused: string, what: () => Promise<string | null>) =>
    attempt(refused, async () => {
      await ended(await what());
      lookAgain(/ceph/);
    });

  const ofOsd = (osd: Osd): Choice[] => {
    const refused = t('Could not change {osd}', { osd: osd.name });
    return [
      osd.in
        ? { label: t('Mark out'), hint: t('moves its data to other OSDs, so that the disk can be removed'), run: () => act(refused, () => call('POST', `/nodes/${osd.host}/ceph/osd/${osd.id}/out`)) }
        : { label: t('Mark in'), hint: t('Ceph places data on it again'), run: () => act(refused, () => call('POST', `/nodes/${osd.host}/ceph/osd/${osd.id}/in`)) },
      ...(isRoot && !osd.in ? [{ label: t('Remove'), hint: t('also wipes the disk; refused while its data is still needed'), danger: true, run: () => act(refused, () => call('DELETE', `/nodes/${osd.host}/ceph/osd/${osd.id}`, { cleanup: '1' })) }] : []),
    ];
  };
</script>

{#snippet addOsd()}{#if isRoot}<button class="link" onclick={() => open(AddOsd, { nodes })}>{t('Create an OSD')}</button>{/if}{/snippet}
{#snippet addPool()}{#if may('Sys.Modify') && node}<button class="link" onclick={() => open(AddPool, { node })}>{t('Add a pool')}</button>{/if}{/snippet}

<div class="head">
  <h1>{health.data && tree.data ? verdict(health.data, osds) : 'Ceph'}</h1>
</div>
{#if health.error && !health.data}
  <p>{t('Ceph replicates guest disks across nodes, so that guests can run on any node. It requires three nodes, each with an unused disk.')}</p>
  <p class="failure" role="status"><Icon shape="warn" tone="warn" /> {health.error.message}</p>
  {#if isRoot && nodes.length}<p><button class="button is-main" onclick={() => open(SetUpCeph, { nodes })}>{t('Set up Ceph…')}</button></p>{/if}
{:else}
  <Awaited of={health} />
  {#if health.data?.length}
    <div class="notices">
      {#each health.data as trouble (trouble.check)}
        <section class="notice" class:is-bad={trouble.severity === 'error'}>
          <Icon shape="warn" word={t('needs attention')} />
          <h2>{trouble.summary}</h2>
          <p class="text">{trouble.remedy}</p>
        </section>
      {/each}
    </div>
  {/if}
  <Section title={t('OSDs')} end={addOsd}>
    <Awaited of={tree} rows={3} />
    {#if tree.data && osds.length === 0}<p class="empty">{t('No OSDs yet. Start with one on each of three nodes.')}</p>{/if}
    {#if osds.length}
      <table class="table">
        <thead><tr><th>OSD</th><th>{t('Node')}</th><th>{t('Type')}</th><th>{t('Usage')}</th><th><span class="unseen">{t('Actions')}</span></th></tr></thead>
        <tbody>
          {#each osds as osd (osd.id)}
            {@const up = osd.status === 'up'}
            <tr class:dim={!osd.in}>
              <td><Icon shape={up ? 'ok' : 'warn'} tone={up ? 'ok' : 'bad'} word={up ? t('up') : t('down')} /> <span class="name">{osd.name}</span>{#if !osd.in} <span class="badge">{t('marked out')}</span>{/if}</td>
              <td data-label={t('on')}>{osd.host}</td>
              <td class="dim">{osd.device_class ?? ''}</td>
              <td class="num wide">{#if osd.total_space}<Meter share={osd.bytes_used / osd.total_space} text={sizeOf(osd.bytes_used, osd.total_space)} />{/if}</td>
              <td class="right act">{#if may('Sys.Modify')}<Menu label={t('Actions')} about={osd.name} quiet choices={ofOsd(osd)} />{/if}</td>
            </tr>
          {/each}
        </tbody>
      </table>
    {/if}
  </Section>
  <div class="columns c-2">
    <Section title={t('Pools')} end={addPool}>
      <Awaited of={pools} rows={2} />
      {#if pools.data?.length === 0}<p class="empty">{t('No pools yet. Guest disks are stored in a pool.')}</p>{/if}
      {#if pools.data?.length}<dl class="props">{#each pools.data as pool (pool.pool_name)}<div><dt>{pool.pool_name}</dt><dd>{n(pool.size, '{n} replica', '{n} replicas')}, {t('{size}, {share} used', { size: size(pool.bytes_used), share: percent(pool.percent_used) })}</dd></div>{/each}</dl>{/if}
    </Section>
    <Section title={t('Monitors')}>
      <Awaited of={monitors} rows={2} />
      {#if monitors.data}<dl class="props">{#each monitors.data as monitor (monitor.name)}<div><dt><Icon shape={monitor.quorum ? 'ok' : 'warn'} tone={monitor.quorum ? 'ok' : 'bad'} word={monitor.quorum ? t('up') : t('down')} /> {monitor.name}</dt><dd>{[monitor.host && t('on {storage}', { storage: monitor.host }), monitor.ceph_version_short].filter(Boolean).join(', ')}</dd></div>{/each}</dl>{/if}
    </Section>
  </div>
{/if}
