<script lang="ts">
  // All recorded node failures.
  import { live } from '../api/live.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Icon from '../ui/Icon.svelte';
  import { duration, moment } from '../ui/units';
  import { t } from '../ui/words';
  import { incident, losses, proofWord, type Ledger } from './losses';

  const ledgers = live<Ledger[]>(() => '/cluster/ha/ledger', 10);
  const all = $derived(losses(ledgers.data ?? []));
</script>

<div class="head"><h1>{t('Incidents')}</h1></div>
<Awaited of={ledgers} rows={5} />
{#if ledgers.data && all.length === 0}<p class="empty">{t('No node failures are recorded. Each failure is listed here with its timeline.')}</p>{/if}
{#if all.length > 0}
  <table class="table">
    <thead><tr><th>{t('Node')}</th><th>{t('Failed')}</th><th>{t('Fenced')}</th><th>{t('Offline for')}</th></tr></thead>
    <tbody>
      {#each all as loss (loss.node + loss.at)}
        <tr>
          <td><Icon shape={loss.away ? 'warn' : 'ok'} tone={loss.away ? 'bad' : 'ok'} word={loss.away ? t('offline') : t('online')} /> <a class="name" href={incident(loss.node, loss.at / 1000)}>{loss.node}</a></td>
          <td class="num">{moment(loss.at / 1000)}</td>
          <td data-label={t('Fenced:')}>{loss.proof ? t('after {n}\u00a0s by {proof}', { n: (loss.proof.ms / 1000).toFixed(1), proof: proofWord(loss.proof.kind) }) : t('no')}</td>
          <td data-label={t('Offline for')}>{loss.returned ? duration((loss.returned - loss.at) / 1000) : loss.away ? t('currently offline') : ''}</td>
        </tr>
      {/each}
    </tbody>
  </table>
{/if}
