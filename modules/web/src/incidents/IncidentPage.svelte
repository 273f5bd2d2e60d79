<script lang="ts">
  // A node failure: evidence, HA's actions, and the duration of each phase.
  import { live, liveEach, type Answer } from '../api/live.svelte';
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import type { Reasons } from '../guests/reasons';
  import { nameOf, result, type Task } from '../tasks/tasks';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { capital, t } from '../ui/words';
  import { duration, moment } from '../ui/units';
  import { losses, type Ledger } from './losses';
  import { phases, restarts, silenceMs, span, summary, timeline, type Totem } from './story';

  const { resources, id, query }: { resources: Answer<Resource[]>; id: string; query: URLSearchParams } = $props();

  const MINUTE_MS = 60_000;
  const HOUR_MS = 60 * MINUTE_MS;

  const ledgers = live<Ledger[]>(() => '/cluster/ha/ledger', 3);
  const totem = live<Totem>(() => '/cluster/config/totem', 300);
  const before = $derived(Number(query.get('at') ?? Infinity) * 1000);
  const own = $derived(losses(ledgers.data ?? []).filter(loss => loss.node === id));
  const loss = $derived(own.find(each => each.at <= before) ?? own[0]);
  const its = $derived(loss && span(loss));
  const nodes = $derived(nodesIn(resources.data));
  const tasks = liveEach<Task[]>(() => (its ? nodes.filter(node => node.status === 'online' && node.node !== id).map(({ node }) => `/nodes/${node}/tasks?source=all&typefilter=qmstart&limit=1000&since=${its.since}&until=${its.until}`) : []), 3);
  const started = $derived(loss ? restarts(loss, tasks.answers.flatMap(answer => answer.data ?? [])) : []);
  const missing = $derived(tasks.answers.find(answer => answer.data === undefined && answer.error)?.error);

  // The master places all guests at once, so any one of them gives the time.
  const why = live<Reasons>(() => (started.length ? `/cluster/ha/quorate/why/vm:${started[0].vmid}` : ''), 60);
  const decided = $derived(why.data?.past.find(past => loss && past.time * 1000 >= loss.at - 1000 && past.text.startsWith(`recovered from ${id} `))?.time);

  const silence = $derived(silenceMs(totem.data ?? {}, nodes.length));
  const parts = $derived(loss ? phases(loss, started, silence, decided) : []);
  const guests = $derived(guestsIn(resources.data));
  const seconds = (ms: number) => `${(ms / 1000).toFixed(1)}\u00a0s`;

  /** Short enough for a table column. */
  function since(ms: number): string {
    if (ms < 2 * MINUTE_MS) {
      return seconds(ms);
    }
    return ms < HOUR_MS ? `${Math.round(ms / MINUTE_MS)}\u00a0min` : duration(ms / 1000);
  }
</script>

{#if !loss}
  <Awaited of={ledgers} rows={8} />
  {#if ledgers.data}<p class="empty">{t('No failure of {node} is recorded.', { node: id })} <a href="#/incidents">{t('All incidents')}</a></p>{/if}
{:else}
  <div class="verdict">
    <Icon shape={loss.proof || !loss.away ? 'ok' : 'warn'} tone={loss.proof || !loss.away ? 'ok' : 'bad'} />
    <div>
      <h1>{summary(loss, started, silence)}</h1>
      <p>{capital(moment(loss.at / 1000))}. {loss.returned ? t('{node} was back online after {time}.', { node: id, time: duration((loss.returned - loss.at) / 1000) }) : loss.away ? t('{node} is still offline.', { node: id }) : ''}</p>
    </div>
    <p class="age"><a href="#/incidents">{t('All incidents')}</a></p>
  </div>
  <div class="stack">
    <Section title={t('Failover time by phase')}>
      <ol class="phases" style:--all={parts.reduce((sum, part) => sum + part.ms, 0)}>
        {#each parts as part (part.what)}<li style:--seconds={part.ms}><div class="bar"></div><b class="num">{seconds(part.ms)}</b> {part.what}<br /><span class="dim">{part.detail}</span></li>{/each}
      </ol>
    </Section>
    <div class="columns c-2">
      <Section title={t('Fencing evidence')}>
        <ol class="timeline">
          {#each timeline(loss, started) as one, index (index)}
            <li>
              <span class="when">{since(one.ms)}</span>
              <span class="dot"><Icon shape={one.shape} tone={one.tone} /></span>
              <div class="what">{one.what}{#if one.detail}<br /><span class="dim">{one.detail}</span>{/if}</div>
            </li>
          {/each}
        </ol>
      </Section>
      <Section title={t('Guests')}>
        {#if missing}<p class="failure"><Icon shape="warn" tone="warn" /> {missing.message}</p>{/if}
        {#if started.length === 0}<p class="empty">{its ? t('No guests failed over.') : t('No guest fails over until the node is fenced.')}</p>{:else}
          <table class="table">
            <thead><tr><th>{t('Guest')}</th><th>{t('Target node')}</th><th class="right">{t('Running after')}</th></tr></thead>
            <tbody>
              {#each started as one (one.vmid)}
                <tr>
                  <td><a class="name" href="#/guest/{one.vmid}">{nameOf(guests, one.vmid) ?? one.vmid}</a> <span class="dim num">{one.vmid}</span></td>
                  <td data-label={t('on')}>{one.node}</td>
                  <td class="right"><a href="#/task/{one.task.upid}">{one.ms === undefined ? result(one.task) || t('starting') : seconds(one.ms)}</a></td>
                </tr>
              {/each}
            </tbody>
          </table>
        {/if}
      </Section>
    </div>
  </div>
{/if}
