<script lang="ts">
  // A node at a glance. An offline node shows only what the cluster knows about it.
  import type { HostDetails } from '../api/answers';
  import { edits } from '../api/edit';
  import { live, lookAgain } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import Charts from '../charts/Charts.svelte';
  import { guestsIn, nodesIn, sign, storagesIn } from '../guests/guests';
  import Findings from '../overview/Findings.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import { asValues, openForm } from '../ui/forms';
  import Icon from '../ui/Icon.svelte';
  import Markdown from '../ui/Markdown.svelte';
  import Meter from '../ui/Meter.svelte';
  import Section from '../ui/Section.svelte';
  import { sizeOf } from '../ui/units';
  import { decimal, n, t } from '../ui/words';
  import type { NodeConfig, NodeProperties } from './node';

  const { node, path, online, resources }: NodeProperties = $props();

  const GUESTS_SHOWN = 8;

  const readable = $derived(online && mayOn(path, 'Sys.Audit'));
  const hasNotes = $derived(online && mayOn('/', 'Sys.Audit'));
  const status = live<HostDetails>(() => (readable ? `${path}/status` : ''), 10);
  const config = live<NodeConfig>(() => (hasNotes ? `${path}/config` : ''), 30);
  const row = $derived(nodesIn(resources.data).find(each => each.node === node));
  const guests = $derived(guestsIn(resources.data).filter(guest => guest.node === node && !guest.template));
  const storages = $derived(storagesIn(resources.data).filter(storage => storage.node === node));

  const editNotes = (stored: NodeConfig) =>
    openForm({
      title: t('Notes of {node}', { node }),
      action: t('Save'),
      fields: [{ name: 'description', label: t('Notes'), type: 'area', hint: t('Markdown is supported.') }],
      initial: asValues(stored),
      save: async (values, before) => {
        await call('PUT', `${path}/config`, { ...edits(before, values), digest: String(stored.digest) });
        lookAgain(/config/);
      },
    });
</script>

{#snippet all()}{#if guests.length}<a href="#/node/{node}/guests">{n(guests.length, '{n} guest', '{n} guests')}</a>{/if}{/snippet}
{#snippet edit()}{#if config.data && mayOn('/', 'Sys.Modify')}<button class="link" onclick={() => config.data && editNotes(config.data)}>
      {t('Edit')}
    </button>{/if}{/snippet}

<Findings {node} except={finding => finding.id.startsWith('ha/maintenance')} />
{#if !online}
  <p>
    {t(
      '{node} is not a member of the cluster at the moment: it is powered off, or cannot be reached. The state of its guests is unknown.',
      { node },
    )}
  </p>
{/if}
{#if readable && row}<Charts id="node/{node}" {path} total={row.maxmem ?? 0} cores={row.maxcpu} busy />{/if}
<div class="columns parts">
  {#if readable}
    <Section title={t('Host')}>
      <Awaited of={status} rows={7} />
      {#if status.data}
        {const host = $derived(status.data)}
        <dl class="props">
          <div>
            <dt>{t('Processors')}</dt>
            <dd>{n(host.cpuinfo.cpus, '{n} core', '{n} cores')}, {host.cpuinfo.model}</dd>
          </div>
          <div>
            <dt>{t('Load')}</dt>
            <dd class="num">{host.loadavg.map(load => decimal(Number(load), 2)).join(' · ')}</dd>
          </div>
          {#if row}<div>
              <dt>{t('Memory')}</dt>
              <dd>{row.maxmem ? sizeOf(row.mem ?? 0, row.maxmem) : t('unknown')}</dd>
            </div>{/if}
          <div>
            <dt>{t('Swap')}</dt>
            <dd>{host.swap.total ? sizeOf(host.swap.used, host.swap.total) : t('none')}</dd>
          </div>
          <div>
            <dt>{t('Root file system')}</dt>
            <dd>{sizeOf(host.rootfs.used, host.rootfs.total)}</dd>
          </div>
          <div>
            <dt>{t('Kernel')}</dt>
            <dd>{host.kversion.replace(/^Linux (?:version )?(\S+).*/s, '$1')}</dd>
          </div>
          <div>
            <dt>{t('Version')}</dt>
            <dd>{host.pveversion}</dd>
          </div>
        </dl>
      {/if}
    </Section>
  {/if}
  <Section title={t('Guests')} end={all}>
    <ul class="lines">
      {#each guests.slice(0, GUESTS_SHOWN) as guest (guest.id)}
        <li>
          <Icon {...sign(guest)} /> <a class="name" href="#/guest/{guest.vmid}">{guest.name || guest.vmid}</a>
          <span class="dim num">{guest.vmid}</span>
        </li>
      {:else}
        <li class="dim">{t('No guests on this node.')}</li>
      {/each}
    </ul>
  </Section>
  <div class="stack">
    {#if online && storages.length}
      <Section title={t('Storage')}>
        <dl class="props">
          {#each storages as { id, storage, status: state, disk, maxdisk } (id)}
            <div>
              <dt><a href="#/storage/{encodeURIComponent(storage)}?node={node}">{storage}</a></dt>
              <dd>
                {#if state === 'available' && maxdisk}<Meter share={disk / maxdisk} text={sizeOf(disk, maxdisk)} />{:else}{state ===
                  'available'
                    ? t('active')
                    : t('inactive')}{/if}
              </dd>
            </div>
          {/each}
        </dl>
      </Section>
    {/if}
    {#if hasNotes}
      <Section title={t('Notes')} end={edit}>
        <Awaited of={config} rows={1} />
        {#if config.data}<div class="notes">
            {#if config.data.description}<Markdown text={String(config.data.description)} />{:else}<p class="dim">
                {t('No notes for this node.')}
              </p>{/if}
          </div>{/if}
      </Section>
    {/if}
  </div>
</div>

<style>
  .parts {
    grid-template-columns: repeat(auto-fit, minmax(min(300px, 100%), 1fr));
    overflow-wrap: anywhere;
  }
  .notes {
    padding-block: var(--s-2);
  }
</style>
