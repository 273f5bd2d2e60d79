<script lang="ts">
  // A user's second factors, and the form for another one.
  import type { AddedFactor, FactorRow } from '../api/answers';
  import { live } from '../api/live.svelte';
  import { makeKey } from '../api/securityKeys';
  import { call } from '../api/session.svelte';
  import { open } from '../frame/dialogs.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Confirm from '../ui/Confirm.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { named, refresh } from './access';
  import { newSecret, otpauth } from './apps';
  import { descriptionOf, factorLabel, factorTypes, ownPassword, typeWord } from './factors';
  import OwnPassword from './OwnPassword.svelte';
  import QrCode from './QrCode.svelte';
  import RemoveFactor from './RemoveFactor.svelte';

  /** With `users`, another of them can be chosen. */
  const { userid: first, users = [], close }: { userid: string; users?: string[]; close: () => void } = $props();

  // svelte-ignore state_referenced_locally
  let userid = $state(first);
  let kind = $state('webauthn');
  let description = $state('');
  let code = $state('');
  let own = $state('');
  let codes = $state<string[]>([]);
  let replacing = $state(false);

  const path = $derived(`/access/tfa/${encodeURIComponent(userid)}`);
  const factors = live<FactorRow[]>(() => path, 60);
  const secret = newSecret();
  const address = $derived(otpauth(userid, secret));

  async function add() {
    const wish = { type: kind, ...ownPassword(own) };
    if (kind === 'webauthn') {
      const { challenge = '' } = await call<AddedFactor>('POST', path, wish);
      await call('POST', path, { ...wish, challenge, description, value: await makeKey(challenge) });
    } else if (kind === 'totp') {
      await call('POST', path, { ...wish, description, totp: address, value: code.replace(/\s/g, '') });
    } else if (!replacing && (await call<FactorRow[]>('GET', path)).some(factor => factor.type === 'recovery')) {
      replacing = true;
    } else {
      codes = (await call<AddedFactor>('POST', path, wish)).recovery ?? [];
    }
    refresh();
    return kind !== 'recovery';
  }

  const title = $derived(t('Two-factor authentication for {user}', { user: userid }));
</script>

{#if codes.length}
  <Dialog {title} {close}>
    <p><b>{t('Print or copy the recovery keys now: they are shown only once.')}</b> {t('Each key is valid for one login.')}</p>
    <pre class="log">{codes.join('\n')}</pre>
  </Dialog>
{:else if replacing}
  <Confirm
    title={t('Replace the recovery keys of {user}', { user: userid })}
    text={t('The previous recovery keys stop working at once.')}
    action={t('Replace')}
    run={add}
    {close}
  >
    <OwnPassword bind:value={own} />
  </Confirm>
{:else}
  <Dialog {title} action={t('Add')} run={add} {close}>
    {#if users.length > 1}<Field name="userid" label={t('User')} options={named(users)} bind:value={userid} />{/if}
    <Awaited of={factors} rows={1} />
    {#if factors.data?.length === 0}<p class="dim">{t('Two-factor authentication is not set up.')}</p>{/if}
    {#if factors.data?.length}
      <ul class="lines">
        {#each factors.data as factor (factor.id)}
          <li class="rule">
            <span>
              <b>{typeWord(factor.type)}</b> <span class="dim">{descriptionOf(factor)}</span>
              {#if !factor.enable}<span class="badge">{t('disabled')}</span>{/if}
            </span>
            <button
              type="button"
              class="link"
              aria-label="{t('Remove')}: {factorLabel(factor)}"
              onclick={() => open(RemoveFactor, { userid, factor })}
            >
              {t('Remove…')}
            </button>
          </li>
        {/each}
      </ul>
    {/if}
    <Field name="type" label={t('New second factor')} options={factorTypes()} bind:value={kind} />
    {#if kind === 'webauthn'}
      <Field
        name="description"
        label={t('Description')}
        bind:value={description}
        placeholder={t('USB key')}
        hint={t('A USB or NFC key, or the authenticator built into this computer or phone. The browser prompts for it next.')}
        also={['value', 'challenge']}
      />
    {:else if kind === 'totp'}
      <Field name="description" label={t('Description')} bind:value={description} placeholder={t('phone')} />
      <QrCode text={address} />
      <p class="dim written">{t('Scan this code with the app, or enter the secret {secret}.', { secret })}</p>
      <Field name="value" label={t('Verification code')} bind:value={code} also={['totp']} />
    {:else}
      <p class="dim">{t('Ten single-use keys for when no other factor is available. They replace any previous recovery keys.')}</p>
    {/if}
    <OwnPassword bind:value={own} />
  </Dialog>
{/if}

<style>
  .log {
    block-size: auto;
    min-block-size: 0;
  }
</style>
