<script lang="ts">
  // The console after login, else the login form.
  import { forgetAll } from '../api/live.svelte';
  import { current } from '../api/session.svelte';
  import Frame from './Frame.svelte';
  import SignIn from './SignIn.svelte';

  const session = $derived(current());
  $effect(() => {
    if (!session) {
      forgetAll();
    }
  });
</script>

{#if session}
  <Frame {session} />
{:else}
  <SignIn />
{/if}
