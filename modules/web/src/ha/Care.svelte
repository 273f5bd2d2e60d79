<script lang="ts">
  // Start order and health probes.
  import { live } from '../api/live.svelte';
  import { open } from '../frame/dialogs.svelte';
  import type { Guest } from '../guests/guests';
  import type { HaRow } from '../overview/rows';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { list, t } from '../ui/words';
  import AddOrder from './AddOrder.svelte';
  import AddProbe from './AddProbe.svelte';

  interface Properties {
    /** Under HA. */
    guests: Guest[];
    /** Guests' names by their service ids. */
    names: Map<string, string>;
    status: HaRow[];
    mayChange: boolean;
    /** Runs an action and shows its error. */
    remove: (refused: string, path: string) => void;
  }

  const { guests, names, status, mayChange, remove }: Properties = $props();

  interface Order {
    rule: string;
    resources: string;
    after: string;
    ready: string;
    problem?: string;
  }

  interface Probe {
    sid: string;
    check: string;
    disable?: number;
    problem?: string;
  }

  const orders = live<Order[]>(() => '/cluster/ha/quorate/order', 15);
  const probes = live<Probe[]>(() => '/cluster/ha/quorate/probes', 15);
  const silent = $derived(new Set(status.filter(row => row.type === 'probe' && row.healthy === 0).map(row => row.sid)));
  const named = (sids: string) => list(sids.split(',').map(sid => names.get(sid) ?? sid));
</script>

{#snippet addOrder()}{#if mayChange}<button class="link" onclick={() => open(AddOrder, { guests })}>{t('Add a start order rule')}</button>{/if}{/snippet}
{#snippet addProbe()}{#if mayChange && guests.length}<button class="link" onclick={() => open(AddProbe, { guests: guests.filter(guest => !probes.data?.some(probe => probe.sid === `vm:${guest.vmid}`)) })}>{t('Add a health probe')}</button>{/if}{/snippet}

<Section title={t('Start order')} end={addOrder}>
  <Awaited of={orders} rows={1} />
  {#if orders.data?.length === 0}<p class="empty">{t('No start order: all guests start at once. Add a rule to start a database before its clients, for example.')}</p>{/if}
  <ul class="lines">
    {#each orders.data ?? [] as order (order.rule)}
      <li class="rule">
        <span><b>{order.rule}</b> {t('{guests} after {others}', { guests: named(order.resources), others: named(order.after) })}{#if order.problem}<br /><span class="warn"><Icon shape="warn" /> {order.problem}</span>{/if}</span>
        {#if mayChange}<button class="link" aria-label="{t('Remove')}: {order.rule}" onclick={() => remove(t('Could not remove the rule {rule}', { rule: order.rule }), `quorate/order/${order.rule}`)}>{t('Remove')}</button>{/if}
      </li>
    {/each}
  </ul>
</Section>
<Section title={t('Health probes')} end={addProbe}>
  <Awaited of={probes} rows={1} />
  {#if probes.data?.length === 0}<p class="empty">{t('No probes: a running guest is assumed to be healthy.')}</p>{/if}
  <ul class="lines">
    {#each probes.data ?? [] as probe (probe.sid)}
      <li class="rule" class:dim={probe.disable}>
        <span><Icon shape={silent.has(probe.sid) ? 'warn' : 'ok'} tone={silent.has(probe.sid) ? 'warn' : 'ok'} word={silent.has(probe.sid) ? t('failing') : t('passing')} /> <b>{named(probe.sid)}</b> {probe.check}{#if probe.disable} ({t('disabled')}){/if}{#if probe.problem}<br /><span class="warn">{probe.problem}</span>{/if}</span>
        {#if mayChange}<button class="link" aria-label="{t('Remove')}: {named(probe.sid)}" onclick={() => remove(t('Could not remove the probe of {guest}', { guest: named(probe.sid) }), `quorate/probes/${probe.sid}`)}>{t('Remove')}</button>{/if}
      </li>
    {/each}
  </ul>
</Section>
