<script lang="ts">
  // A node's interfaces and their pending changes.
  import { live, lookAgain } from '../api/live.svelte';
  import { call, callWhole, may } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import { attempt } from '../frame/messages.svelte';
  import { ended } from '../guests/actions';
  import Awaited from '../ui/Awaited.svelte';
  import Menu from '../ui/Menu.svelte';
  import Section from '../ui/Section.svelte';
  import { t } from '../ui/words';
  import ChangeInterface from './ChangeInterface.svelte';
  import type { Interface } from './network';

  const { node }: { node: string } = $props();

  const path = $derived(`/nodes/${node}/network`);
  const network = live<Interface[]>(() => path, 60);
  let waiting = $state('');
  let busy = $state(false);

  // Pending changes are returned beside the rows. Responses can arrive out of order.
  $effect(() => {
    if (!network.at) {
      return;
    }
    let newest = true;
    callWhole<{ changes?: string }>(path).then(
      answer => {
        if (newest) {
          waiting = answer.changes ?? '';
        }
      },
      () => {},
    );
    return () => {
      newest = false;
    };
  });

  const cards = $derived((network.data ?? []).filter(one => one.type !== 'bridge').map(one => one.iface));
  const about = (card: Interface) => [card.cidr, card.cidr6, card.bridge_ports && t('ports {ports}', { ports: card.bridge_ports }), card.slaves && t('ports {ports}', { ports: card.slaves })].filter(Boolean).join(', ') || card.type;

  const change = (refused: string, verb: 'PUT' | 'DELETE', where: string) =>
    attempt(refused, async () => {
      busy = true;
      try {
        await ended(await call<string | null>(verb, where)); // applying them is a task
      } finally {
        busy = false;
      }
      lookAgain(/network|tasks/);
    });

  const choices = (card: Interface) => [
    { label: t('Edit…'), run: () => open(ChangeInterface, { node, before: card, cards }) },
    { label: t('Remove'), hint: t('takes effect when the changes are applied'), danger: true, run: () => change(t('Could not remove {what}', { what: card.iface }), 'DELETE', `${path}/${encodeURIComponent(card.iface)}`) },
  ];
</script>

{#snippet add()}{#if may('Sys.Modify')}<button class="link" onclick={() => open(ChangeInterface, { node, cards })}>{t('Add an interface')}</button>{/if}{/snippet}

<Section title={t('Network')} end={add}>
  <Awaited of={network} />
  {#if waiting}
    <div class="prepared">
      <p><b>{t('Pending changes (not applied yet):')}</b></p>
      <pre class="diff">{waiting}</pre>
      {#if may('Sys.Modify')}
        <div class="actions">
          <button class="button is-main" aria-busy={busy} onclick={() => change(t('Could not apply the changes'), 'PUT', path)}>{t('Apply')}</button>
          <button class="button" onclick={() => change(t('Could not revert the changes'), 'DELETE', path)}>{t('Revert')}</button>
          <span class="dim">{t('Changes that disconnect the node from the cluster are rolled back automatically.')}</span>
        </div>
      {/if}
    </div>
  {/if}
  <dl class="props">
    {#each network.data ?? [] as card (card.iface)}
      <div>
        <dt>{card.iface}</dt>
        <dd class="service"><span>{about(card)}{#if card.comments}&ensp;<span class="dim">{card.comments}</span>{/if}</span>{#if may('Sys.Modify')}<Menu label={t('Actions')} about={card.iface} quiet choices={choices(card)} />{/if}</dd>
      </div>
    {/each}
  </dl>
</Section>

<style>
  .prepared {
    margin-block: var(--s-3) var(--s-4);
  }
  .diff {
    max-block-size: 240px;
    margin: var(--s-2) 0;
    padding: var(--s-2) var(--s-3);
    overflow: auto;
    border-radius: var(--radius-m);
    background: var(--ground);
    font: var(--t-s) / 1.6 var(--mono);
  }
  .actions {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--s-2);
  }
</style>
