<script lang="ts">
  import { ApiError, request } from '../api/request';
  import { refused, signIn, signInElsewhere } from '../api/session.svelte';
  import { askKey } from '../api/securityKeys';
  import { asked, secondFactor } from '../api/ticket';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';

  interface Realm {
    realm: string;
    type?: string;
    comment?: string;
    default?: number;
  }

  let realms = $state<Realm[]>([{ realm: 'pam', comment: 'Linux PAM standard authentication' }]);
  let username = $state('');
  let password = $state('');
  let realm = $state('pam');
  let code = $state('');
  /** The challenge after a correct password, if a second factor is required. */
  let challenge = $state('');
  let trouble = $state(refused() ? t('The user authenticated by the identity provider is not allowed to sign in.') : '');
  let busy = $state(false);
  const factors = $derived(asked(challenge));
  /** The provider asks for the credentials; this page must not. */
  const elsewhere = $derived(realms.find(each => each.realm === realm)?.type === 'openid');

  request<Realm[]>('GET', '/access/domains', {}, '').then(
    known => {
      realms = known;
      realm = known.find(each => each.default)?.realm ?? realm;
    },
    () => {},
  );

  const user = () => (username.includes('@') ? username : `${username}@${realm}`);

  /** The browser asks for the key by itself; the button is there for a second try. */
  async function withKey() {
    busy = true;
    trouble = '';
    try {
      const answer = await askKey(factors.webauthn!);
      challenge = await signIn(user(), `webauthn:${answer}`, challenge);
    } catch (error) {
      trouble = error instanceof ApiError && error.status === 401 ? t('The security key was not accepted. Sign in again.') : (error as Error).message;
    }
    busy = false;
  }

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    busy = true;
    trouble = '';
    try {
      if (elsewhere) {
        await signInElsewhere(realm);
        return;
      }
      if (challenge) {
        challenge = await signIn(user(), secondFactor(code), challenge);
      } else {
        challenge = await signIn(user(), password);
        if (factors.webauthn) {
          await withKey();
        }
      }
    } catch (error) {
      const unknown = error instanceof ApiError && error.status === 401;
      const wrong = challenge ? t('This code is incorrect or has already been used.') : t('Incorrect user name, password or realm.');
      trouble = unknown ? wrong : (error as Error).message;
    }
    busy = false;
  }
</script>

<svelte:head><title>{t('Sign in')} - Quorate</title></svelte:head>

<main class="signin">
  <form onsubmit={submit}>
    <h1><img src="/console/mark.svg" width="30" height="30" alt="" /> Quorate</h1>
    {#if challenge && factors.webauthn}
      <button type="button" class="button" class:is-main={!factors.codes} onclick={withKey}>{t('Use the security key')}</button>
    {/if}
    {#if challenge && factors.codes}
      <div class="field">
        <label for="code">{t('Authentication code')}</label>
        <!-- svelte-ignore a11y_autofocus -->
        <input class="input" id="code" bind:value={code} autocomplete="one-time-code" spellcheck="false" required autofocus />
        <p class="hint">{t('Enter the code from your authenticator app, or a recovery key.')}</p>
      </div>
    {:else if !challenge}
      {#if !elsewhere}
        <div class="field">
          <label for="username">{t('User')}</label>
          <!-- svelte-ignore a11y_autofocus -->
          <input class="input" id="username" bind:value={username} autocomplete="username" autocapitalize="none" spellcheck="false" required autofocus />
        </div>
        <div class="field">
          <label for="password">{t('Password')}</label>
          <input class="input" id="password" bind:value={password} type="password" autocomplete="current-password" required />
        </div>
      {/if}
      <div class="field">
        <label for="realm">{t('Realm')}</label>
        <select class="input" id="realm" bind:value={realm}>
          {#each realms as each (each.realm)}<option value={each.realm}>{each.comment ?? each.realm}</option>{/each}
        </select>
      </div>
    {/if}
    {#if !challenge || factors.codes}<button class="button is-main">{busy ? t('Signing in…') : t('Sign in')}</button>{/if}
    <p class="trouble" role="alert">{#if trouble}<Icon shape="warn" tone="bad" /> {trouble}{/if}</p>
  </form>
</main>
