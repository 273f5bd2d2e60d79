<script lang="ts">
  // The login form, on its own page and in the dialog of an expired login.
  import type { RealmRow } from '../api/answers';
  import type { Snippet } from 'svelte';
  import { ApiError, request } from '../api/request';
  import { refused, signIn, signInElsewhere } from '../api/session.svelte';
  import { askKey } from '../api/securityKeys';
  import { asked, secondFactor } from '../api/ticket';
  import Icon from '../ui/Icon.svelte';
  import { t } from '../ui/words';

  /** `previous` is the user whose login has expired; `children` is the heading. */
  const { previous = '', children }: { previous?: string; children: Snippet } = $props();

  // svelte-ignore state_referenced_locally
  const [, previousName = '', previousRealm] = /^(.*)@([^@]*)$/.exec(previous) ?? [];

  type Realm = Pick<RealmRow, 'realm'> & Partial<RealmRow>;

  let realms = $state<Realm[]>([previousRealm ? { realm: previousRealm } : { realm: 'pam', comment: 'Linux PAM standard authentication' }]);
  let username = $state(previousName.includes('@') ? `${previousName}@${previousRealm}` : previousName);
  let password = $state('');
  let realm = $state(previousRealm ?? 'pam');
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
      realm = previousRealm ?? known.find(each => each.default)?.realm ?? realm;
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
      trouble =
        error instanceof ApiError && error.status === 401
          ? t('The security key was not accepted. Sign in again.')
          : (error as Error).message;
    }
    busy = false;
  }

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    busy = true;
    trouble = '';
    try {
      if (elsewhere && previous) {
        // The provider's redirect would discard this page. The dialog finds the new ticket when the user returns.
        open('/', '_blank', 'noopener');
        busy = false;
        return;
      }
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

<form onsubmit={submit}>
  {@render children()}
  {#if challenge && factors.webauthn}
    <button type="button" class={['button', { 'is-main': !factors.codes }]} onclick={withKey}>{t('Use the security key')}</button>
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
        <input
          class="input"
          id="username"
          bind:value={username}
          autocomplete="username"
          autocapitalize="none"
          spellcheck="false"
          required
          autofocus={!previous}
        />
      </div>
      <div class="field">
        <label for="password">{t('Password')}</label>
        <!-- svelte-ignore a11y_autofocus -->
        <input
          class="input"
          id="password"
          bind:value={password}
          type="password"
          autocomplete="current-password"
          required
          autofocus={previous !== ''}
        />
      </div>
    {/if}
    <div class="field">
      <label for="realm">{t('Realm')}</label>
      <select class="input" id="realm" bind:value={realm}>
        {#each realms as each (each.realm)}<option value={each.realm}>{each.comment ?? each.realm}</option>{/each}
      </select>
    </div>
  {/if}
  {#if elsewhere && previous}<p class="dim">{t('Sign in in the tab that opens, then return to this one.')}</p>{/if}
  {#if !challenge || factors.codes}<button class="button is-main">{busy ? t('Signing in…') : t('Sign in')}</button>{/if}
  <p class="trouble" role="alert">
    {#if trouble}<Icon shape="warn" tone="bad" /> {trouble}{/if}
  </p>
</form>

<style>
  form {
    display: grid;
    gap: var(--s-4);
    inline-size: min(320px, 100%);
  }
  .trouble {
    min-block-size: 2lh;
    color: var(--bad);
  }
</style>
