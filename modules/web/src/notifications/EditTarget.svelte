<script lang="ts">
  // Adds or edits a target. Stored secrets are never shown; an empty field keeps them.
  import type { UserRow } from '../api/answers';
  import { flag, type Values } from '../api/edit';
  import { live } from '../api/live.svelte';
  import { ApiError } from '../api/request';
  import { attempt } from '../frame/messages.svelte';
  import Check from '../ui/Check.svelte';
  import Checks from '../ui/Checks.svelte';
  import Dialog from '../ui/Dialog.svelte';
  import Field from '../ui/Field.svelte';
  import { asValues, repeated } from '../ui/forms';
  import { t } from '../ui/words';
  import { endpoints, sendAlertsTo, store, TYPES, type Target } from './notifications';
  import Rows from './Rows.svelte';
  import { fromBase64, items, namedText, namedValue, toBase64, type NamedValue } from './rules';

  const { stored, close }: { stored?: Target; close: () => void } = $props();

  /** The options of each type that are plain text. */
  const TEXTS: Record<string, string[]> = {
    sendmail: ['from-address', 'author'],
    smtp: ['from-address', 'author', 'server', 'mode', 'port', 'username'],
    gotify: ['server', 'token'],
    webhook: ['url', 'method'],
  };

  // svelte-ignore state_referenced_locally
  const old = stored;
  const text: Values = $state({
    ...Object.fromEntries(['name', 'comment', 'password', ...Object.values(TEXTS).flat()].map(key => [key, ''])),
    type: 'smtp',
    mode: 'tls',
    method: 'post',
    ...asValues(old),
  });
  let enabled = $state(!old?.disable);
  let alerts = $state(!old);
  let mailto = $state(old?.mailto?.join(', ') ?? '');
  let recipients = $state(old?.['mailto-user'] ?? []);
  let body = $state(fromBase64(old?.body ?? ''));
  let headers = $state(old?.header?.map(namedValue) ?? []);
  let secrets = $state(old?.secret?.map(namedValue) ?? []);

  const mails = $derived(text.type === 'smtp' || text.type === 'sendmail');
  const users = live<UserRow[]>(() => (mails ? '/access/users' : ''), 60);
  const addressees = $derived(
    (users.data ?? []).map(({ userid, email }) => ({ value: userid, label: `${userid} (${email || t('no address')})` })),
  );
  const named = (rows: NamedValue[], field: string) =>
    repeated(rows.filter(row => row.name.trim() || row.value).map(row => namedText(row, field)));

  const values = (): Values => ({
    ...Object.fromEntries(['name', 'comment', ...TEXTS[text.type]].map(key => [key, text[key].trim()])),
    disable: flag(!enabled),
    ...(mails ? { mailto: repeated(items(mailto)), 'mailto-user': repeated(recipients) } : {}),
    ...(text.type === 'smtp' ? { password: text.password } : {}),
    ...(text.type === 'webhook' ? { body: toBase64(body), header: named(headers, 'header'), secret: named(secrets, 'secret') } : {}),
  });
  const before = values();

  async function run() {
    if (mails && !items(mailto).length && !recipients.length) {
      throw new ApiError(0, '', { mailto: t('Enter a recipient, or select a user.') });
    }
    // Without a user name, the stored password is deleted too.
    const anonymous = before.username && !text.username.trim() && !text.password;
    await store(endpoints(text.type), old, anonymous ? { ...before, password: 'stored' } : before, values());
    if (alerts) {
      const name = text.name.trim();
      // The target exists now, so the dialog must not be submitted again.
      await attempt(t('The target {name} was added, but no matcher sends events to it', { name }), () => sendAlertsTo(name));
    }
  }

  const unchanged = old ? t('unchanged') : undefined;
  const MODES = [
    { value: 'tls', label: 'TLS' },
    { value: 'starttls', label: 'STARTTLS' },
    { value: 'insecure', label: t('None (insecure)') },
  ];
</script>

{#snippet header(row: NamedValue)}
  <div class="pair even">
    <Field name="header" label={t('Name')} bind:value={row.name} placeholder="Content-Type" /><Field
      name="header-value"
      label={t('Value')}
      bind:value={row.value}
      placeholder="application/json"
    />
  </div>
{/snippet}
{#snippet secret(row: NamedValue)}
  <div class="pair even">
    <Field name="secret" label={t('Name')} bind:value={row.name} /><Field
      name="secret-value"
      label={t('Value')}
      type="password"
      bind:value={row.value}
      placeholder={row.stored ? unchanged : undefined}
    />
  </div>
{/snippet}

<Dialog title={old ? t('Edit the target {name}', { name: old.name }) : t('Add a target')} action={old ? t('Save') : t('Add')} {run} {close}>
  {#if !old}
    <div class="pair even">
      <Field name="name" label={t('Name')} bind:value={text.name} />
      <Field
        name="type"
        label={t('Type')}
        options={Object.entries(TYPES).map(([value, label]) => ({ value, label }))}
        bind:value={text.type}
      />
    </div>
  {/if}
  {#if text.type === 'smtp'}
    <div class="pair even">
      <Field name="server" label={t('Server')} bind:value={text.server} placeholder="mail.example.org" />
      <Field name="mode" label={t('Encryption')} options={MODES} bind:value={text.mode} />
      <Field
        name="port"
        label={t('Port')}
        type="number"
        bind:value={text.port}
        placeholder={{ tls: '465', starttls: '587' }[text.mode] ?? '25'}
      />
    </div>
    <div class="pair even">
      <Field name="username" label={t('User name')} bind:value={text.username} hint={t('Leave empty to send without authentication.')} />
      <Field name="password" label={t('Password')} type="password" bind:value={text.password} placeholder={unchanged} />
    </div>
  {:else if text.type === 'sendmail'}
    <p>{t('Every node needs a mail transfer agent, such as Postfix.')}</p>
  {:else if text.type === 'gotify'}
    <Field name="server" label={t('Server URL')} bind:value={text.server} placeholder="https://gotify.example.org" />
    <Field name="token" label={t('Application token')} type="password" bind:value={text.token} placeholder={unchanged} />
  {:else}
    <div class="pair">
      <Field name="url" label="URL" bind:value={text.url} placeholder={'https://chat.example.org/hooks/{{ secrets.key }}'} />
      <Field
        name="method"
        label={t('Method')}
        options={['post', 'put', 'get'].map(value => ({ value, label: value.toUpperCase() }))}
        bind:value={text.method}
      />
    </div>
    <Rows title={t('Headers')} add={t('Add a header')} bind:rows={headers} fresh={() => ({ name: '', value: '' })} row={header} />
    <Field
      name="body"
      label={t('Body')}
      type="area"
      mono
      bind:value={body}
      placeholder={'{"text": "{{ escape title }}\\n{{ escape message }}"}'}
      hint={t('The URL, the headers and the body are templates, with the variables {names}.', {
        names: 'title, message, severity, timestamp, fields.NAME, secrets.NAME',
      })}
    />
    <Rows title={t('Secrets')} add={t('Add a secret')} bind:rows={secrets} fresh={() => ({ name: '', value: '' })} row={secret} />
  {/if}
  {#if mails}
    <Field name="mailto" label={t('Recipients')} bind:value={mailto} placeholder="admin@example.org, oncall@example.org" />
    <Checks
      name="mailto-user"
      label={t('Users')}
      options={addressees}
      bind:values={recipients}
      hint={users.error?.message ?? t('They get the mail at the address in their account.')}
    />
    <div class="pair even">
      <Field
        name="from-address"
        label={t('Sender address')}
        bind:value={text['from-address']}
        placeholder={text.type === 'smtp' ? 'cluster@example.org' : t('default')}
      />
      <Field name="author" label={t('Sender name')} bind:value={text.author} placeholder="Quorate" />
    </div>
  {/if}
  <Field name="comment" label={t('Comment')} bind:value={text.comment} />
  {#if !old}<Check
      name="alerts"
      label={t('Send warnings and errors here')}
      hint={t('Adds a matcher. A target without one gets no events.')}
      bind:checked={alerts}
    />{/if}
  <Check name="disable" label={t('Enabled')} bind:checked={enabled} />
</Dialog>
