<script lang="ts">
  // This node's addresses on the Corosync links.
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';

  interface Properties {
    /** By the API's parameters; empty = none given. */
    links: Record<string, string>;
    /** The default. */
    otherwise: string;
  }

  let { links = $bindable(), otherwise }: Properties = $props();
</script>

<div class="pair even">
  <Field name="link0" label={t('This node’s address on the cluster’s network')} bind:value={links.link0} placeholder={otherwise} />
  <Field name="link1" label={t('On a second network')} bind:value={links.link1} placeholder={t('none')} hint={t('If one network fails, the other carries on.')} />
</div>
