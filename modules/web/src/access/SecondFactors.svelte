<script lang="ts">
  // A user's two-factor authentication.
  import { live, lookAgain } from '../api/live.svelte';
  import { makeKey } from '../api/securityKeys';
  import { call, current } from '../api/session.svelte';
  import { attempt } from '../frame/messages.svelte';
  import Awaited from '../ui/Awaited.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { t } from '../ui/words';
  import { newSecret, otpauth } from './apps';
  import QrCode from './QrCode.svelte';

  const { userid, close }: { userid: string; close: () => void } = $props();

  interface Factor {
    id: string;
    type: string;
    description: string;
    enable: number;
  }

  const ROOT = 'root@pam';
  // The dialog is about one user as long as it is open.
  // svelte-ignore state_referenced_locally
  const path = `/access/tfa/${encodeURIComponent(userid)}`;
  const factors = live<Factor[]>(() => path, 60);
  const confirms = current()?.user !== ROOT;
  const secret = newSecret();

  let kind = $state('webauthn');
  let description = $state('');
  let code = $state('');
  let own = $state('');
  let codes = $state<string[]>([]);

  const kinds = [
    { value: 'webauthn', label: t('Security key') },
    { value: 'totp', label: t('Authenticator app (TOTP)') },
    { value: 'recovery', label: t('Recovery keys') },
  ];
  const word = (type: string) => kinds.find(each => each.value === type)?.label ?? type;
  const password = (): Record<string, string> => (confirms ? { password: own } : {});
  // svelte-ignore state_referenced_locally
  const address = otpauth(userid, secret);

  async function add() {
    const wish = { type: kind, ...password() };
    if (kind === 'webauthn') {
      const { challenge } = await call<{ challenge: string }>('POST', path, wish);
      await call('POST', path, { ...wish, challenge, description, value: await makeKey(challenge) });
    } else if (kind === 'totp') {
      await call('POST', path, { ...wish, description, totp: address, value: code.replace(/\s/g, '') });
    } else {
      codes = (await call<{ recovery: string[] }>('POST', path, wish)).recovery;
    }
    lookAgain(/access/);
    return codes.length === 0;
  }

  const remove = (factor: Factor) =>
    attempt(t('Could not remove {what}', { what: word(factor.type) }), async () => {
      await call('DELETE', `${path}/${encodeURIComponent(factor.id)}`, password());
      lookAgain(/access/);
    });
</script>

<Dialog title={t('Two-factor authentication for {user}', { user: userid })} action={codes.length ? undefined : t('Add')} run={add} {close}>
  {#if codes.length}
    <p><b>{t('Print or copy the recovery keys now: they are shown only once.')}</b> {t('Each key is valid for one login.')}</p>
    <pre class="log">{codes.join('\n')}</pre>
  {:else}
    <Awaited of={factors} rows={1} />
    {#if factors.data?.length === 0}<p class="dim">{t('Two-factor authentication is not set up: only the password is required.')}</p>{/if}
    <ul class="lines">
      {#each factors.data ?? [] as factor (factor.id)}
        <li class="rule">
          <span><b>{word(factor.type)}</b> <span class="dim">{factor.description}</span></span>
          <button type="button" class="link" aria-label="{t('Remove')}: {word(factor.type)} {factor.description}" onclick={() => remove(factor)}>{t('Remove')}</button>
        </li>
      {/each}
    </ul>
    <Field name="type" label={t('Add')} options={kinds} bind:value={kind} />
    {#if kind === 'webauthn'}
      <Field name="description" label={t('Description')} bind:value={description} placeholder={t('USB key')} hint={t('A USB or NFC key, or the authenticator built into this computer or phone. The browser prompts for it next.')} also={['value', 'challenge']} />
    {:else if kind === 'totp'}
      <Field name="description" label={t('Description')} bind:value={description} placeholder={t('phone')} />
      <QrCode text={address} />
      <p class="dim">{t('Scan this code with the app, or enter the secret {secret}.', { secret })}</p>
      <Field name="value" label={t('Verification code')} bind:value={code} also={['totp']} />
    {:else}
      <p class="dim">{t('Ten single-use keys for when no other factor is available. They replace any previous recovery keys.')}</p>
    {/if}
    {#if confirms}<Field name="password" label={t('Your current password')} type="password" bind:value={own} />{/if}
  {/if}
</Dialog>
