<script lang="ts">
  // Says why a guest that is shared with another cluster cannot start in this one.
  import type { ClaimStatus } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { mayOn } from '../api/session.svelte';
  import Icon from '../ui/Icon.svelte';
  import { say } from '../ui/messages';
  import { t } from '../ui/words';

  const { vmid }: { vmid: number } = $props();

  const claims = live<ClaimStatus[]>(() => '/cluster/remote-guests', 10);
  const claim = $derived(claims.data?.find(each => each.vmid === vmid && each.reason));
</script>

{#if claim}
  <div class="notice">
    <Icon shape="warn" />
    <h2>{t('This guest cannot start in this cluster')}</h2>
    <p class="text">{say(claim, 'reason')}</p>
    {#if mayOn('/', 'Sys.Audit')}<div class="actions"><a class="button" href="#/remote">{t('Remotes')}</a></div>{/if}
  </div>
{/if}
