<script lang="ts">
  // Asks whether a new connection would pass, and which line decides.
  import type { FirewallSimulation } from '../api/answers';
  import { filled } from '../api/edit';
  import type { Answer } from '../api/live.svelte';
  import { call, mayOn } from '../api/session.svelte';
  import { guestsIn, label, nodesIn, onlineIn, sidOf, type Guest, type Resource } from '../guests/guests';
  import Field from '../ui/Field.svelte';
  import { Form, provideForm } from '../ui/form.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import { isIcmp } from './rules';
  import type { Scope } from './scope';
  import Simulation from './Simulation.svelte';

  const { scope, resources }: { scope: Scope; resources: Answer<Resource[]> } = $props();

  const form = new Form();
  provideForm(form);

  const endpointOf = (guest: Guest) => sidOf(guest).replace(':', '');
  const isHost = (endpoint: string) => endpoint.startsWith('host/');
  const withInterface = (endpoint: string, name: string) => (name.trim() && !isHost(endpoint) ? `${endpoint}/${name.trim()}` : endpoint);

  const node = $derived(scope.node ?? onlineIn(resources.data).at(0)?.node ?? 'localhost');
  const hosts = $derived(
    nodesIn(resources.data)
      .filter(each => mayOn(`/nodes/${each.node}`, 'Sys.Audit'))
      .map(each => ({ value: `host/${each.node}`, label: each.node })),
  );
  const endpoints = $derived([
    { value: 'outside', label: t('Outside the cluster') },
    ...hosts,
    ...guestsIn(resources.data).map(guest => ({ value: endpointOf(guest), label: label(guest) })),
  ]);

  const typed = $state({
    from: 'outside',
    to: '',
    via: '',
    out: '',
    in: '',
    source: '',
    dest: '',
    protocol: 'tcp',
    sport: '',
    dport: '22',
    icmp: '',
  });
  const to = $derived(typed.to || (scope.guest ? endpointOf(scope.guest) : `host/${node}`));
  const routable = $derived(hosts.length > 0 && !isHost(typed.from) && !isHost(to));
  const hasPorts = $derived(/^(?:tcp|udp|udplite|sctp|dccp|6|17|33|132|136|)$/i.test(typed.protocol.trim()));
  const question = $derived(
    filled({
      from: withInterface(typed.from, typed.out),
      to: withInterface(to, typed.in),
      source: typed.source.trim(),
      dest: typed.dest.trim(),
      protocol: typed.protocol.trim(),
      ...(routable && { via: typed.via }),
      ...(hasPorts && { sport: typed.sport.trim(), dport: typed.dport.trim() }),
      ...(isIcmp(typed.protocol) && { 'icmp-type': typed.icmp.trim() }),
    }),
  );

  let busy = $state(false);
  /** It is shown only while the form has the question that it answers. */
  let answer = $state.raw<{ question: string; result: FirewallSimulation }>();

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    if (busy) {
      return;
    }
    busy = true;
    answer = undefined;
    form.clear();
    try {
      answer = {
        question: JSON.stringify(question),
        result: await call<FirewallSimulation>('GET', `/nodes/${node}/firewall/simulate`, question),
      };
    } catch (error) {
      form.show(error as Error);
    }
    busy = false;
  }
</script>

<div class="columns c-2">
  <Section title={t('New connection')}>
    <form class="stack" onsubmit={submit} novalidate>
      <div class="pair even">
        <div class="stack">
          <Field name="from" label={t('Source')} options={endpoints} bind:value={typed.from} />
          <Field name="source" label={t('Source address')} placeholder={t('automatic')} bind:value={typed.source} />
          {#if !isHost(typed.from)}<Field
              name="out"
              label={t('Source interface')}
              placeholder={t('automatic')}
              bind:value={typed.out}
            />{/if}
        </div>
        <div class="stack">
          <Field name="to" label={t('Destination')} options={endpoints} bind:value={() => to, value => (typed.to = value)} />
          <Field name="dest" label={t('Destination address')} placeholder={t('automatic')} bind:value={typed.dest} />
          {#if !isHost(to)}<Field name="in" label={t('Destination interface')} placeholder={t('automatic')} bind:value={typed.in} />{/if}
        </div>
      </div>
      <div class="pair even">
        <Field name="protocol" label={t('Protocol')} known={['tcp', 'udp', 'icmp', 'ipv6-icmp']} bind:value={typed.protocol} />
        {#if hasPorts}
          <Field name="sport" label={t('Source port')} placeholder={t('automatic')} bind:value={typed.sport} />
          <Field name="dport" label={t('Destination port')} bind:value={typed.dport} />
        {:else if isIcmp(typed.protocol)}
          <Field name="icmp-type" label={t('ICMP type')} placeholder="echo-request" bind:value={typed.icmp} />
        {/if}
      </div>
      {#if routable}<Field
          name="via"
          label={t('Routing node')}
          options={[{ value: '', label: t('none') }, ...hosts]}
          bind:value={typed.via}
        />{/if}
      <p>
        <button class="button is-main" aria-busy={busy}>
          {#if busy}<Icon shape="busy" />{/if}{t('Simulate')}
        </button>
      </p>
    </form>
  </Section>
  <Section title={t('Result')}>
    <div class="stack" role="status">
      {#if form.trouble}
        <p class="failure"><Icon shape="warn" tone="bad" /><span>{form.trouble}</span></p>
      {:else if answer?.question === JSON.stringify(question)}
        <Simulation result={answer.result} />
      {:else}
        <p class="dim">{t('The simulation evaluates the saved rules. It sends no packet.')}</p>
      {/if}
    </div>
  </Section>
</div>

<style>
  form,
  [role='status'] {
    padding-block-start: var(--s-3);
  }
</style>
