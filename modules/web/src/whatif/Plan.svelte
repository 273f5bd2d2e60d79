<script lang="ts">
  // The guests that fail over, by target node, on a time axis.
  import GuestLink from '../ha/GuestLink.svelte';
  import { namesOf, type Guests } from '../ha/ha';
  import Section from '../ui/Section.svelte';
  import { size, sizeOf } from '../ui/units';
  import { say, sayEach } from '../ui/messages';
  import { t } from '../ui/words';
  import { ticks, type Forecast, type Restart, type Target } from './forecast';

  const { forecast, guests }: { forecast: Forecast; guests: Guests } = $props();

  const axis = $derived(ticks(forecast.seconds));
  const last = $derived(axis[axis.length - 1]);
  const targets = $derived(
    forecast.targets
      .map(target => ({ target, own: forecast.restarts.filter(row => row.to === target.node) }))
      .filter(({ own }) => own.length),
  );

  /** Without a fence device, all the time before the first start is spent waiting for the proof. */
  const fenced = (row: Restart) =>
    Math.min(
      row['ordered-seconds'],
      forecast.fencing.find(({ node }) => node === row.from)?.seconds ??
        Math.min(...forecast.restarts.filter(other => other.from === row.from).map(other => other['ordered-seconds'])),
    );

  const memory = ({ assigned, added, maxmem }: Target) =>
    t('Memory assigned: {assigned}, of which {added} new', {
      assigned: maxmem ? sizeOf(assigned, maxmem) : size(assigned),
      added: size(added),
    });

  function replica({ 'replica-node': node, 'replica-minutes': minutes }: Restart): string[] {
    if (!node) {
      return [];
    }
    return [
      minutes === undefined
        ? t('from the replica on {node}, age unknown: later writes are lost', { node })
        : t('from the replica on {node}, {minutes} min old: later writes are lost', { node, minutes }),
    ];
  }

  const notes = (row: Restart) => [
    ...row.waits.map(wait => {
      const values = { names: namesOf(wait.after.join(','), guests), rule: wait.rule };
      return wait['in-vain']
        ? t('after a timeout waiting for {names} (rule {rule})', values)
        : t('waits for {names} (rule {rule})', values);
    }),
    ...replica(row),
    ...(row['newer-replicas'] ?? []).map(newer => t('a newer replica is skipped: {why}', { why: say(newer, 'why') })),
    ...sayEach(row, 'refusals').map(why => t('not on {why}', { why })),
  ];
</script>

{#snippet end()}{#if targets.length}<span class="not-phone">
      <span class="key proof">{t('fencing')}</span><span class="key">{t('starting')}</span><span class="key light">{t('running')}</span>
    </span>{/if}{/snippet}

<Section title={t('Failover plan')} {end}>
  {#if !targets.length}
    <p class="empty">{t('No guest fails over.')}</p>
  {:else}
    <table class="table plan" aria-label={t('Failover plan')}>
      <thead>
        <tr>
          <th><span class="unseen">{t('Position')}</span></th>
          <th>{t('Guest')}</th>
          <th class="right">{t('Memory')}</th>
          <th class="lane-cell">
            <span class="unseen">{t('Timeline')}</span>
            <div class="lane" style:--end={last} aria-hidden="true">
              {#each axis as at (at)}<span class="tick" style:--at={at}>{at || '0\u00a0s'}</span>{/each}
            </div>
          </th>
          <th>{t('Running after')}</th>
        </tr>
      </thead>
      {#each targets as { target, own } (target.node)}
        <tbody>
          <tr class="target">
            <td colspan="5">
              <b>{t('To {node}', { node: target.node })}</b>
              {#if target.maxmem}
                <span class="fill">
                  <i style:--v="{((target.assigned - target.added) / target.maxmem) * 100}%"></i><i
                    class="new"
                    style:--v="{(target.added / target.maxmem) * 100}%"
                  ></i>
                </span>
              {/if}
              <span class="dim num">{memory(target)}</span>
            </td>
          </tr>
          {#each own as row (row.sid)}
            {const guest = $derived(guests.get(row.sid))}
            <tr>
              <td class="nr num dim">{forecast.restarts.indexOf(row) + 1}</td>
              <td><GuestLink sid={row.sid} name={row.name} /></td>
              <td class="right dim">{guest ? size(guest.maxmem) : ''}</td>
              <td class="lane-cell not-phone">
                <div class="lane" style:--end={last} aria-hidden="true">
                  <i class="proof" style:--from={0} style:--to={fenced(row)}></i>
                  <i class="wait" style:--from={fenced(row)} style:--to={row['ordered-seconds']}></i>
                  <i style:--from={row['ordered-seconds']} style:--to={row['runs-seconds']}></i>
                  <i class="runs" style:--from={row['runs-seconds']} style:--to={last}></i>
                </div>
              </td>
              <td class="num wide" data-label={t('Running after')}>
                <b>{Math.round(row['runs-seconds'])}&nbsp;s</b>
                {#each notes(row) as note, index (index)}<p class="dim note">{note}</p>{/each}
              </td>
            </tr>
          {/each}
        </tbody>
      {/each}
    </table>
  {/if}
</Section>

<style>
  .target td {
    padding-block-start: var(--s-4);
    white-space: normal;
  }
  .target b {
    margin-inline-end: var(--s-3);
  }
  .note {
    max-inline-size: 28ch;
    white-space: normal;
  }
  .fill {
    display: inline-flex;
    inline-size: 120px;
    block-size: 6px;
    margin-inline-end: var(--s-2);
    vertical-align: 1px;
    border-radius: var(--radius-s);
    background: var(--sunken);
    overflow: hidden;
  }
  .fill i {
    inline-size: var(--v);
    background: var(--off);
  }
  .fill i.new {
    background: var(--series-1);
  }
  .lane i.wait {
    inset-block: calc(50% - 1px);
    block-size: 1px;
    border-radius: 0;
    background: var(--line-control);
  }
  .tick {
    position: absolute;
    inset-inline-start: calc(var(--at) / var(--end) * 100%);
    translate: -50%;
    white-space: nowrap;
  }
  .tick:first-child {
    translate: 0;
  }
  .tick:last-child {
    translate: -100%;
  }
</style>
