// The dialogs that pair this cluster with another.
import type { IssuedRemoteToken, RemoteRow } from '../api/answers';
import { edits, filled } from '../api/edit';
import { lookAgain } from '../api/live.svelte';
import { call, mayOn } from '../api/session.svelte';
import { confirm, open } from '../frame/dialogs.svelte';
import type { Choice } from '../ui/choice';
import { openForm, type FormField } from '../ui/forms';
import { t } from '../ui/words';
import IssuedToken from './IssuedToken.svelte';

export const mayModify = () => mayOn('/', 'Sys.Modify');
const mayIssue = () => mayModify() && mayOn('/', 'Permissions.Modify');

export const refresh = () => lookAgain(/remote|recovery|health|tasks/);

const name = (): FormField => ({ name: 'remote', label: t('Name'), hint: t('Use the same name for both directions.'), required: true });

const sending = (): FormField[] => [
  { name: 'storage-map', label: t('Storages there'), hint: t('One for all, or SOURCE:TARGET,SOURCE:TARGET.'), placeholder: t('unchanged') },
  { name: 'bridge-map', label: t('Bridges there'), placeholder: t('unchanged') },
  { name: 'id-map', label: t('Guest IDs there'), hint: t('An offset such as +5000, or SOURCE:TARGET.'), placeholder: t('unchanged') },
  {
    name: 'if-unreachable',
    label: t('If it does not answer after a boot of this cluster'),
    options: [
      { value: '', label: t('Default: wait, unless a delay is set') },
      { value: 'start', label: t('Start the guests after a delay') },
      { value: 'wait', label: t('Wait for it') },
    ],
  },
];

const add = () =>
  openForm({
    title: t('Add a remote'),
    action: t('Add'),
    text: t('Create a token in the cluster that is to receive guests, and paste it here.'),
    fields: [name(), { name: 'token', label: t('Token'), type: 'password', required: true }, ...sending()],
    save: values => call('POST', '/cluster/remotes', filled(values)).then(refresh),
  });

const issue = () =>
  openForm({
    title: t('Create a token for another cluster'),
    action: t('Create'),
    text: t('The token lets the other cluster migrate and replicate guests to this one, and nothing else.'),
    fields: [
      name(),
      { name: 'storage', label: t('Storages that it may use'), required: true },
      { name: 'bridge', label: t('Bridges that it may use') },
      { name: 'pool', label: t('Pool') },
    ],
    async save({ remote, ...grants }) {
      const { token } = await call<IssuedRemoteToken>('POST', `/cluster/remotes/${encodeURIComponent(remote)}/token`, filled(grants));
      refresh();
      open(IssuedToken, { token });
    },
  });

const edit = ({ remote, options }: RemoteRow) =>
  openForm({
    title: t('Edit the remote {remote}', { remote }),
    action: t('Save'),
    fields: sending(),
    initial: options,
    save: (values, before) => call('PUT', `/cluster/remotes/${remote}`, edits(before, values)).then(refresh),
  });

const remove = ({ remote }: RemoteRow) =>
  confirm({
    title: t('Remove the remote {remote}', { remote }),
    text: t('This cluster forgets its token for the remote, and revokes the one that it has issued.'),
    action: t('Remove'),
    run: () => call('DELETE', `/cluster/remotes/${remote}`).then(refresh),
  });

export const pairingButtons = (): Choice[] => [
  ...(mayModify() ? [{ label: t('Add a remote'), run: add }] : []),
  ...(mayIssue() ? [{ label: t('Create a token'), run: issue }] : []),
];

export const remoteActions = (row: RemoteRow): Choice[] => [
  ...(mayModify() && row.sends ? [{ label: t('Edit…'), run: () => edit(row) }] : []),
  ...(mayIssue() ? [{ label: t('Remove…'), danger: true, run: () => remove(row) }] : []),
];
