<script lang="ts">
  // One finding.
  import { manualOfFinding } from '../frame/manual';
  import { place } from '../frame/place.svelte';
  import { parse } from '../frame/route';
  import type { Guest } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';
  import { coded, say, sayEach } from '../ui/messages';
  import { t } from '../ui/words';
  import Affected from './Affected.svelte';
  import { remedies } from './remedies';
  import { named, sentence, sign, type Finding } from './report';

  const { finding, guests, stated = false }: { finding: Finding; guests: Guest[]; stated?: boolean } = $props();

  const EFFECTS_SHOWN = 3;

  const { shape, word } = $derived(sign(finding.status));
  const offered = $derived(
    remedies(
      finding,
      guests.find(guest => String(guest.vmid) === finding.vmid),
    ),
  );
  const buttons = $derived(offered.filter(({ href }) => !href || !isShown(href)));
  const hint = $derived(offered.find(remedy => remedy.hint)?.hint);

  let all = $state(false);
  const effects = $derived(
    sayEach(finding, 'effects')
      .slice(0, all ? undefined : EFFECTS_SHOWN)
      .map(title => named(title, guests)),
  );

  function isShown(href: string) {
    const { page, id } = parse(href);
    return page === place().page && id === place().id;
  }
</script>

<section class={['notice', { 'is-bad': finding.status === 'critical' }]}>
  <Icon {shape} {word} />
  <h2 class={{ unseen: stated }}>{named(sentence(say(finding, 'title')), guests)}</h2>
  <Affected {finding} />
  {#if effects.length}
    <div class="text">
      {t('Effects:')}
      <ul>
        {#each effects as effect, index (index)}<li>{effect}</li>{/each}
      </ul>
      {#if finding.effects.length > effects.length}<button class="link" onclick={() => (all = true)}>
          {t('and {n} more', { n: finding.effects.length - effects.length })}
        </button>{/if}
    </div>
  {/if}
  <p class="text">{hint ?? say(finding, 'remedy')}</p>
  <p class="text"><a href={manualOfFinding(coded(finding, 'title')?.code)} target="_blank" rel="noreferrer">{t('Manual')}</a></p>
  {#if buttons.length}
    <div class="actions">
      {#each buttons as { label, href, run } (label)}
        {#if href}<a class="button" {href}>{label}</a>{:else}<button class="button is-main" onclick={run}>{label}</button>{/if}
      {/each}
    </div>
  {/if}
</section>

<style>
  ul {
    padding-inline-start: var(--s-4);
    list-style: disc;
  }
  .actions {
    flex-wrap: wrap;
  }
</style>
