<script lang="ts">
  // A node's services, disks and network, and its log on request.
  import { live } from '../api/live.svelte';
  import { call, may } from '../api/session.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { size } from '../ui/units';
  import { t } from '../ui/words';
  import Network from './Network.svelte';

  const { node }: { node: string } = $props();

  interface Service {
    service: string;
    desc: string;
    state: string;
    'active-state': string;
    'unit-state': string;
  }

  interface Disk {
    devpath: string;
    size: number;
    type: string;
    model?: string;
    used?: string;
    health?: string;
    wearout?: number | string;
  }

  const LINES = 300;

  const services = live<Service[]>(() => `/nodes/${node}/services`, 30);
  const disks = live<Disk[]>(() => `/nodes/${node}/disks/list`, 300);
  let wanted = $state(false);
  const log = live<string[]>(() => (wanted ? `/nodes/${node}/journal?lastentries=${LINES}` : ''), 5);

  const there = $derived((services.data ?? []).filter(service => service['unit-state'] !== 'not-found'));

  const restart = (service: string) => attempt(t('Could not restart {name}', { name: service }), () => call('POST', `/nodes/${node}/services/${service}/restart`));

  /** Follows new log lines. */
  const toEnd = (box: HTMLElement) => {
    box.scrollTop = log.data ? box.scrollHeight : 0;
  };
</script>

{#snippet show()}{#if !wanted}<button class="link" onclick={() => (wanted = true)}>{t('Show')}</button>{/if}{/snippet}

<div class="columns c-2">
  <div class="stack">
    <Section title={t('Disks')}>
      <Awaited of={disks} />
      <dl class="props">
        {#each disks.data ?? [] as disk (disk.devpath)}
          {@const ill = disk.health !== undefined && !/^(?:PASSED|OK|UNKNOWN)$/i.test(disk.health)}
          <div><dt>{disk.devpath}</dt><dd>{#if ill}<Icon shape="warn" tone="bad" /> {t('SMART status {health};', { health: disk.health ?? '' })} {/if}{[size(disk.size), disk.type, disk.model, disk.used ?? t('empty')].filter(Boolean).join(', ')}</dd></div>
        {/each}
      </dl>
    </Section>
    <Network {node} />
  </div>
  <Section title={t('Services')}>
    <Awaited of={services} rows={6} />
    <dl class="props">
      {#each there as service (service.service)}
        {@const well = service['active-state'] === 'active'}
        <div>
          <dt title={service.desc}>{service.service}</dt>
          <dd class="service">
            <span><Icon shape={well ? 'ok' : 'warn'} tone={well ? 'ok' : 'warn'} /> {service.state}</span>
            {#if may('Sys.Modify')}<Menu label={t('Actions')} about={service.service} quiet choices={[{ label: t('Restart'), hint: t('guests keep running'), run: () => restart(service.service) }]} />{/if}
          </dd>
        </div>
      {/each}
    </dl>
  </Section>
</div>
{#if may('Sys.Syslog')}
  <Section title={t('System log')} end={show}>
    {#if wanted}
      <Awaited of={log} rows={8} />
      <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
      {#if log.data}<div class="log" role="log" tabindex="0" aria-label={t('System log')} {@attach toEnd}>{#each log.data as line, index (index)}<span>{line}</span>{/each}</div>{/if}
    {/if}
  </Section>
{/if}
