<script lang="ts">
  // A node's DNS settings, clock, options and hosts file.
  import type { DnsSettings, HostTime, HostsContent } from '../../api/answers';
  import { edits, filled } from '../../api/edit';
  import { live, lookAgain } from '../../api/live.svelte';
  import { call, mayOn } from '../../api/session.svelte';
  import { partsOf, written } from '../../guests/property';
  import Awaited from '../../ui/Awaited.svelte';
  import { asValues, openForm, type FormField } from '../../ui/forms';
  import Section from '../../ui/Section.svelte';
  import { language, t } from '../../ui/words';
  import type { NodeConfig, NodeProperties } from '../node';

  const { node, path }: NodeProperties = $props();

  const audits = mayOn('/', 'Sys.Audit');
  const modifies = $derived(mayOn(path, 'Sys.Modify'));
  const dns = live<DnsSettings>(() => `${path}/dns`, 60);
  const time = live<HostTime>(() => `${path}/time`, 10);
  const hosts = live<HostsContent>(() => (audits ? `${path}/hosts` : ''), 60);
  const config = live<NodeConfig>(() => (audits ? `${path}/config` : ''), 60);

  const wake = $derived(partsOf(String(config.data?.wakeonlan ?? ''), 'mac'));
  const options = $derived<Record<string, string>>({ ...asValues(config.data), wakeonlan: wake.get('mac') ?? '' });

  const DNS: FormField[] = [
    { name: 'search', label: t('Search domain'), required: true },
    ...[1, 2, 3].map(number => ({ name: `dns${number}`, label: t('DNS server {number}', { number }) })),
  ];
  const OPTIONS: FormField[] = [
    {
      name: 'startall-onboot-delay',
      label: t('Start on boot delay (s)'),
      type: 'number',
      placeholder: '0',
      hint: t('The time between the node’s boot and the start of its first guest.'),
    },
    {
      name: 'ballooning-target',
      label: t('Ballooning target (%)'),
      type: 'number',
      placeholder: '80',
      hint: t('The host memory usage that automatic ballooning aims for.'),
    },
    { name: 'wakeonlan', label: t('Wake-on-LAN MAC address'), hint: t('Lets another node power this one on.') },
  ];

  const saved = (request: Promise<unknown>) => request.then(() => lookAgain(/dns|time|hosts|config/));
  const form = (part: string) => ({ title: t('{name} on {node}', { name: part, node }), action: t('Save') });

  const editDns = () =>
    openForm({
      ...form('DNS'),
      fields: DNS,
      initial: asValues(dns.data),
      save: values => saved(call('PUT', `${path}/dns`, filled(values))),
    });

  const editTime = () =>
    openForm({
      ...form(t('Time zone')),
      fields: [{ name: 'timezone', label: t('Time zone'), required: true, known: ['UTC', ...Intl.supportedValuesOf('timeZone')] }],
      initial: asValues(time.data),
      save: values => saved(call('PUT', `${path}/time`, values)),
    });

  function editHosts() {
    const { data = '', digest = '' } = hosts.data ?? {};
    openForm({
      ...form('/etc/hosts'),
      fields: [
        {
          name: 'data',
          label: t('Hosts'),
          type: 'area',
          mono: true,
          required: true,
          hint: t('The node’s own name must resolve to its address.'),
        },
      ],
      initial: { data },
      save: values => saved(call('POST', `${path}/hosts`, { ...values, digest })),
    });
  }

  function editOptions() {
    const { digest } = options;
    openForm({
      ...form(t('Options')),
      fields: OPTIONS,
      initial: options,
      save: (values, before) => {
        const changes = edits(before, values);
        if (changes.wakeonlan) {
          changes.wakeonlan = written(partsOf(String(config.data?.wakeonlan ?? ''), 'mac').set('mac', changes.wakeonlan), 'mac', {
            mac: 'wakeonlan',
          });
        }
        return saved(call('PUT', `${path}/config`, { ...changes, digest }));
      },
    });
  }
</script>

{#snippet edit(allowed: unknown, what: string, run: () => void)}{#if allowed}<button
      class="link"
      aria-label={t('Edit: {what}', { what })}
      onclick={run}
    >
      {t('Edit')}
    </button>{/if}{/snippet}

{#snippet values(fields: FormField[], known: Record<string, string>, absent: string)}
  <dl class="props">
    {#each fields as { name, label } (name)}<div>
        <dt>{label}</dt>
        <dd class={{ dim: !known[name] }}>{known[name] || absent}</dd>
      </div>{/each}
  </dl>
{/snippet}

<div class="columns c-2">
  <Section title="DNS">
    {#snippet end()}{@render edit(modifies && dns.data, 'DNS', editDns)}{/snippet}
    <Awaited of={dns} />
    {#if dns.data}{@render values(DNS, asValues(dns.data), t('none'))}{/if}
  </Section>
  <Section title={t('Date and time')}>
    {#snippet end()}{@render edit(modifies && time.data, t('Time zone'), editTime)}{/snippet}
    <Awaited of={time} rows={2} />
    {#if time.data}
      <dl class="props">
        <div>
          <dt>{t('Time zone')}</dt>
          <dd>{time.data.timezone}</dd>
        </div>
        <div>
          <dt>{t('Local time')}</dt>
          <dd>
            {new Date(time.data.localtime * 1000).toLocaleString(language(), {
              timeZone: 'UTC',
              dateStyle: 'medium',
              timeStyle: 'short',
              hourCycle: 'h23',
            })}
          </dd>
        </div>
      </dl>
    {/if}
  </Section>
  {#if audits}
    <Section title={t('Hosts')}>
      {#snippet end()}{@render edit(modifies && hosts.data, t('Hosts'), editHosts)}{/snippet}
      <Awaited of={hosts} />
      {#if hosts.data}<pre>{hosts.data.data}</pre>{/if}
    </Section>
    <Section title={t('Options')}>
      {#snippet end()}{@render edit(mayOn('/', 'Sys.Modify') && config.data, t('Options'), editOptions)}{/snippet}
      <Awaited of={config} />
      {#if config.data}{@render values(OPTIONS, options, t('default'))}{/if}
    </Section>
  {/if}
</div>

<style>
  pre {
    margin-block: var(--s-2);
    font: var(--t-s) / 1.6 var(--mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
