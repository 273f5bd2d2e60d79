<script lang="ts">
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';
  import { close, messages } from './messages.svelte';
</script>

<div class="messages" role="alert">
  {#each messages() as message (message.id)}
    {@const { remedy } = message}
    <div class="message">
      <Icon shape="warn" tone="bad" />
      <div>
        <b>{message.title}</b>
        <p>{message.text}</p>
        {#if message.href}<a href={message.href} onclick={() => close(message.id)}>{t('View task log')}</a>{/if}
        {#if remedy}<button class="button" onclick={() => (close(message.id), remedy.run?.())}>{remedy.label}</button>{/if}
      </div>
      <button class="button is-bare" aria-label={t('Close')} onclick={() => close(message.id)}><Icon shape="close" /></button>
    </div>
  {/each}
</div>
