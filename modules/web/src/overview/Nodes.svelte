<script lang="ts">
  // The nodes, and the effect of each one's failure.
  import { guestsIn, nodesIn, type Resource } from '../guests/guests';
  import Icon from '../ui/Icon.svelte';
  import Meter from '../ui/Meter.svelte';
  import { percent, sizeOf } from '../ui/units';
  import { t } from '../ui/words';
  import { consequence, type Forecast } from './forecast';

  const { resources, forecasts }: { resources: Resource[]; forecasts: Forecast[] | undefined } = $props();
  const running = $derived(guestsIn(resources).filter(guest => guest.status === 'running'));
</script>

<table class="table">
  <thead><tr><th>{t('Node')}</th><th>{t('Running')}</th><th>{t('CPU')}</th><th>{t('Memory')}</th><th>{t('Impact of a failure')}</th></tr></thead>
  <tbody>
    {#each nodesIn(resources) as node (node.id)}
      {@const online = node.status === 'online'}
      {@const forecast = forecasts?.find(one => one.lost.length === 1 && one.lost[0] === node.node)}
      {@const loss = forecast && consequence(forecast)}
      <tr>
        <td class="nowrap"><Icon shape={online ? 'ok' : 'warn'} tone={online ? 'ok' : 'bad'} word={online ? t('online') : t('offline')} /> <a class="name" href="#/node/{node.node}">{node.node}</a></td>
        <td class="num" data-label={t('Guests')}>{running.filter(guest => guest.node === node.node).length}</td>
        <td class="num" data-label={t('CPU')}>{#if node.maxcpu}<Meter share={node.cpu} text={percent(node.cpu)} />{/if}</td>
        <td class="num" data-label={t('Memory')}>{#if node.maxmem}<Meter share={node.mem / node.maxmem} text={sizeOf(node.mem, node.maxmem)} />{/if}</td>
        <td class="wide" data-label={t('Impact of a failure:')}>
          {#if loss}<a href="#/what-if?lose={node.node}">{#if loss.wrong}<Icon shape="warn" tone="warn" />{/if} {loss.text}</a>{:else if !online}{t('currently offline')}{/if}
        </td>
      </tr>
    {/each}
  </tbody>
</table>
