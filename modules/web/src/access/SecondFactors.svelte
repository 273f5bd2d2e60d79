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
    { value: 'totp', label: t('Authenticator app') },
    { value: 'recovery', label: t('Codes on paper') },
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

<Dialog title={t('Second factors of {user}', { user: userid })} action={codes.length ? undefined : t('Add it')} run={add} {close}>
  {#if codes.length}
    <p><b>{t('Print or copy them now: they are not shown again.')}</b> {t('Each is good for one login.')}</p>
    <pre class="log">{codes.join('\n')}</pre>
  {:else}
    <Awaited of={factors} rows={1} />
    {#if factors.data?.length === 0}<p class="dim">{t('None yet: the password alone is enough.')}</p>{/if}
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
      <Field name="description" label={t('Which one it is')} bind:value={description} placeholder={t('on the key ring')} hint={t('A key for USB or NFC, or this computer’s or telephone’s own. The browser asks for it next.')} also={['value', 'challenge']} />
    {:else if kind === 'totp'}
      <Field name="description" label={t('Which one it is')} bind:value={description} placeholder={t('telephone')} />
      <QrCode text={address} />
      <p class="dim">{t('Scan this with the app, or type {secret}.', { secret })}</p>
      <Field name="value" label={t('The code that it shows')} bind:value={code} also={['totp']} />
    {:else}
      <p class="dim">{t('Ten codes for the day when nothing else is at hand. They replace those made before.')}</p>
    {/if}
    {#if confirms}<Field name="password" label={t('Your own password')} type="password" bind:value={own} />{/if}
  {/if}
</Dialog>
