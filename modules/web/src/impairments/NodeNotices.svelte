<script lang="ts">
  // One node's impairments, and what happens to its guests.
  import { call } from '../api/session.svelte';
  import { confirm } from '../frame/dialogs.svelte';
  import GuestLink from '../ha/GuestLink.svelte';
  import { changed, mayChange, type Guests } from '../ha/ha';
  import Icon from '../ui/Icon.svelte';
  import { say } from '../ui/messages';
  import { capital, t } from '../ui/words';
  import { stateWord, type NodeImpairments } from './impairments';

  const { entry, guests }: { entry: NodeImpairments; guests: Guests } = $props();

  const release = (node: string) =>
    confirm({
      title: t('Release {node} from quarantine', { node }),
      text: t('HA forgets the failures of this node. Guests that prefer it may fail back at once.'),
      action: t('Release the node'),
      run: () => call('POST', `/cluster/ha/quorate/impairments/release/${encodeURIComponent(node)}`).then(changed),
    });
</script>

{#each entry.impairments as one, index (index)}
  <section class="notice">
    <Icon shape="warn" word={t('needs attention')} />
    <h2>{entry.node} {say(one, 'text')}</h2>
    <div class="text">
      <p>
        {#if one.stage !== 'confirmed'}<span class="badge">{stateWord(one.stage)}</span>{/if}
        {capital(say(one, 'effect'))}.
      </p>
      {#each one.guests as guest (guest.sid)}
        <p>
          <GuestLink sid={guest.sid} name={guests.get(guest.sid)?.name} />
          {capital(say(guest, 'outcome'))}. {#if guest.remedy}{capital(say(guest, 'remedy'))}.{/if}
        </p>
      {/each}
      {#if one.kind === 'quarantine' && mayChange()}<button class="button" onclick={() => release(entry.node)}>{t('Release…')}</button>{/if}
    </div>
  </section>
{/each}

<style>
  button {
    margin-block-start: var(--s-2);
  }
</style>
