<script lang="ts">
  // Where a guest is, HA's reasons for it, and what the failure of its node would mean.
  import type { HaResourceRow, PlacementReport } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import { incident } from '../incidents/address';
  import type { Forecast } from '../overview/forecast';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import Section from '../ui/Section.svelte';
  import { duration, moment } from '../ui/units';
  import { say, sayEach } from '../ui/messages';
  import { t } from '../ui/words';
  import { highAvailability } from './actions';
  import { haState, sidOf, type Guest } from './guests';
  import { failedNode, isEligible, nextActions } from './reasons';

  const { guest }: { guest: Guest } = $props();

  const PAST_SHOWN = 2;

  const explained = $derived(Boolean(guest.hastate) && mayOn('/', 'Sys.Audit'));
  const foreseen = $derived(explained && guest.status === 'running');
  const why = live<PlacementReport>(() => (explained ? `/cluster/ha/quorate/why/${sidOf(guest)}` : ''), 5);
  const forecast = live<Forecast[]>(() => (foreseen ? `/cluster/ha/quorate/forecast?lose=${guest.node}` : ''), 30);

  /** A guest has no HA state until the manager's next round. */
  const unseen = $derived(!guest.hastate && !guest.template && mayOn('/', 'Sys.Audit'));
  const configured = live<HaResourceRow[]>(() => (unseen ? '/cluster/ha/resources' : ''), 5);
  const added = $derived(unseen && configured.data?.some(each => each.sid === sidOf(guest) && each.state !== 'ignored'));

  const failure = $derived(forecast.error ? undefined : forecast.data?.[0]);
  const restart = $derived(failure?.restarts.find(each => each.sid === sidOf(guest)));
  const stranded = $derived(failure?.stranded.find(each => each.sid === sidOf(guest)));
  const obstacle = $derived((why.data && say(why.data, 'no-failover')) || (stranded && say(stranded, 'why')));
  const [action] = $derived(highAvailability(guest));
</script>

{#snippet end()}{#if action && !added}<button class="link" onclick={action.run}>{action.label}</button>{/if}{/snippet}

{#snippet part(word: string, sentences: string[])}
  {#if sentences.length > 0}<div>
      <dt>{word}</dt>
      <dd>
        {#each sentences as text, index (index)}<p>{text}</p>{/each}
      </dd>
    </div>{/if}
{/snippet}

<Section title={t('Placement')} {end}>
  <dl class="props">
    {#if why.data}
      {@render part(t('Reason'), sayEach(why.data, 'because'))}
      {@render part(t('Rules'), sayEach(why.data, 'rules'))}
      {#each why.data.nodes as candidate (candidate.node)}
        {const { node, current } = $derived(candidate)}
        <div>
          <dt>
            {#if current}<Icon shape="node" word={t('current node')} />{:else}<Icon
                shape={isEligible(candidate) ? 'dot' : 'none'}
                tone="off"
              />{/if}
            {node}
          </dt>
          <dd>{say(candidate, 'text')}</dd>
        </div>
      {/each}
      {#if obstacle || restart}
        <div>
          <dt><Icon shape={obstacle ? 'warn' : 'ok'} tone={obstacle ? 'warn' : 'ok'} /> {t('Failover')}</dt>
          <dd>
            {#if obstacle}{t('not possible: {reason}', { reason: obstacle })}{:else if restart}{t(
                'if {node} fails, to {target} in about {time}',
                { node: guest.node, target: restart.to, time: duration(restart['runs-seconds']) },
              )}{/if}
          </dd>
        </div>
      {/if}
      {@render part(t('Health'), sayEach(why.data, 'probe'))}
      {@render part(t('Waiting for'), sayEach(why.data, 'waits-for'))}
      {@render part(t('Next action'), nextActions(why.data))}
      {#if why.data.past.length > 0}
        <div>
          <dt>{t('History')}</dt>
          <dd>
            {#each why.data.past.slice(-PAST_SHOWN).toReversed() as event, index (index)}
              {const node = $derived(failedNode(event))}
              <p>
                <span class="dim num">{moment(event.time)}</span>
                {say(event, 'text')}{#if node}&ensp;<a class="told" href={incident(node, event.time)}>{t('View incident')}</a>{/if}
              </p>
            {/each}
          </dd>
        </div>
      {/if}
    {:else}
      <div>
        <dt>{t('Node')}</dt>
        <dd>{guest.node}</dd>
      </div>
      {#if !guest.template && (!unseen || configured.data)}<div>
          <dt>{t('High availability')}</dt>
          <dd>{haState(guest) || (added ? t('added; waiting for the HA manager') : t('not managed: the guest does not fail over'))}</dd>
        </div>{/if}
    {/if}
    {#if guest.pool}<div>
        <dt>{t('Pool')}</dt>
        <dd>{guest.pool}</dd>
      </div>{/if}
  </dl>
  {#if explained}<Awaited of={why} />{:else if unseen}<Awaited of={configured} rows={1} />{/if}
</Section>
