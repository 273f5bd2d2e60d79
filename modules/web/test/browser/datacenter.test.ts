// The rolling update, notifications, Ceph and the datacenter options.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { cephOf } from '../mock/ceph';
import { Cluster } from '../mock/cluster';
import { runIn, updates } from '../mock/datacenter';
import { scenario } from './steps';
import { closeBrowser } from './visitor';

after(closeBrowser);

const root = { user: 'root@pam' };

scenario('a rolling update is planned, started, paused, and aborted after a failure', '#/update', async ({ cluster, main, click, fill, submit, sent }) => {
  const UPDATE = 'POST /cluster/quorate/update';
  await main.getByText('web-02 (101) cannot migrate').waitFor();
  await click('Plan to shut down the guests that cannot migrate');
  await main.getByText('web-02 (101) is shut down meanwhile').waitFor();
  await click('Edit');
  await fill({ Reboot: 'never', Ceph: true });
  await submit('Show the plan');
  await click('Start the rolling update…');
  await fill({ 'Timeout of each step (minutes)': '10' });
  await submit('Start', [UPDATE, { reboot: 'never', unmovable: 'stop', ignore: 'ceph', timeout: '10' }]);
  await main.getByRole('row', { name: /node3 .*Migrating guests away.*VM 102 to migrate/ }).waitFor();
  await click('Pause');
  await main.getByRole('heading', { name: 'Rolling update is paused after node node3' }).waitFor();
  assert.deepEqual(sent(), [[`${UPDATE}/pause`, {}]]);
  await click('Resume…');
  await submit('Resume', [`${UPDATE}/resume`]);
  updates(cluster).run = runIn('failed', 'rolling update failed: node node3: timed out waiting for VM 102');
  await main.getByRole('heading', { name: 'Node node3: timed out waiting for VM 102' }).waitFor();
  await click('Abort…');
  await submit('Abort', [`${UPDATE}/abort`]);
  await main.getByRole('heading', { name: 'Rolling update was aborted' }).waitFor();
}, root);

scenario('targets are tested in place, and edits keep secrets and other rules', '#/notifications', async ({ main, dialog, click, choose, press, fill, submit, sent }) => {
  const at = (call: string) => call.replace(' ', ' /cluster/notifications/');
  await main.getByText('Reaches nobody: none of its users has an email address').waitFor();
  await click('Test mail-to-root');
  await main.getByRole('row').filter({ hasText: /^mail-to-root.*root@pam has no email address/s }).waitFor();
  await click('Test chat');
  await main.getByRole('row').filter({ hasText: /^chat.*accepted the test message/s }).waitFor();
  sent();

  await choose('Actions: chat', 'Edit…');
  await press('Add a secret');
  await dialog.getByRole('group', { name: 'Secrets 2' }).getByLabel('Name').fill('room');
  await dialog.getByRole('group', { name: 'Secrets 2' }).getByLabel('Value').fill('é,1');
  await submit('Save', [at('PUT endpoints/webhook/chat'), { secret: 'name=key\0name=room,value=w6ksMQ==', digest: 'd1' }]);
  await click('Add a target');
  await fill({ Name: 'relay', Server: 'mail.example.org', Recipients: 'a@example.org, b@example.org', 'Sender address': 'c@example.org' });
  await submit('Add', [at('POST endpoints/smtp'), { name: 'relay', server: 'mail.example.org', mode: 'tls', mailto: 'a@example.org\0b@example.org', 'from-address': 'c@example.org', disable: '0' }], [at('POST matchers'), { name: 'relay-alerts', target: 'relay', 'match-severity': 'warning,error' }]);

  await choose('Actions: on-call', 'Edit…');
  await fill({ health: true, Warning: false });
  await dialog.getByRole('group', { name: 'Calendar rules 1' }).getByRole('button', { name: 'Remove' }).click();
  await submit('Save', [at('PUT matchers/on-call'), { 'match-severity': 'error', 'match-field': 'exact:type=fencing,health', delete: 'match-calendar', digest: 'd1' }]);
  await choose('Actions: on-call', 'Remove…');
  await submit('Remove', [at('DELETE matchers/on-call')]);
});

scenario('Ceph’s pools, daemons and flags are changed after a confirmation', '#/ceph', async ({ go, click, choose, fill, submit }) => {
  await choose('Actions: osd.2', 'Mark out…');
  await submit('Mark out', ['POST /nodes/node1/ceph/osd/2/out']);
  await choose('Actions: osd.5', 'Destroy…');
  await fill({ 'To confirm, type osd.5': 'osd.5' });
  await submit('Destroy', ['DELETE /nodes/node3/ceph/osd/5', { cleanup: '1' }]);
  await choose('Actions: vm-pool', 'Edit…');
  await fill({ 'Size (replicas)': '4' });
  await submit('Save', ['PUT /nodes/node1/ceph/pool/vm-pool', { size: '4' }]);
  await go('#/ceph/monitors');
  await click('Add a manager');
  await submit('Add', ['POST /nodes/node2/ceph/mgr/node2']);
  await go('#/ceph/cephfs');
  await choose('Actions: cephfs', 'Destroy…');
  await fill({ 'To confirm, type cephfs': 'cephfs' });
  await submit('Destroy', ['DELETE /nodes/node1/ceph/fs/cephfs', { 'remove-storages': '1', 'remove-pools': '0' }]);
  await go('#/ceph/flags');
  await choose('Actions: noout', 'Set…');
  await submit('Set', ['PUT /cluster/ceph/flags/noout', { value: '1' }]);
}, root);

const plain = new Cluster();
cephOf(plain).setUp = false;
plain.options.crs = { ha: 'static', 'ha-auto-rebalance-margin': '0.2' };

scenario('without Ceph nothing fails, and options keep what their forms do not show', '#/ceph', async ({ cluster, main, dialog, go, click, choose, press, fill, submit }) => {
  await main.getByRole('heading', { name: 'Ceph is not set up.' }).waitFor();
  assert.deepEqual(cluster.requests.filter(({ call }) => /\/ceph\/(?!cfg)/.test(call)), []);

  await go('#/options');
  await click('Edit: High availability');
  await fill({ 'Shutdown policy': '', 'Rebalance on start': true });
  await submit('Save', ['PUT /cluster/options', { crs: 'ha=static,ha-auto-rebalance-margin=0.2,ha-rebalance-on-start=1', delete: 'ha', digest: 'o1' }]);
  await click('Edit: Migration and replication');
  await fill({ 'Migration network': '10.0.2.0,type=insecure' });
  await press('Save');
  await dialog.getByText('Enter a network with its prefix length').waitFor();
  await press('Cancel');
  await click('Remove keyboard');
  await submit('Remove', ['PUT /cluster/options', { delete: 'keyboard', digest: 'o1' }]);
  await main.getByText('Options without effect').waitFor({ state: 'detached' });

  await go('#/options/mappings');
  await choose('Actions: media', 'Edit…');
  await fill({ node2: '/data' });
  await submit('Save', ['PUT /cluster/mapping/dir/media', { map: 'node=node1,path=/srv/media,description=old disk\0node=node2,path=/data\0node=gone,path=/srv/media', digest: 'm1' }]);
  await go('#/options/metrics');
  await choose('Actions: influx', 'Edit…');
  await fill({ Bucket: '', Enabled: false });
  await submit('Save', ['PUT /cluster/metrics/server/influx', { disable: '1', delete: 'bucket' }]);
  await go('#/options/links');
  await choose('Actions: Link 1', 'Remove…');
  await submit('Remove', ['DELETE /cluster/quorate/links/1']);
}, { ...root, cluster: plain });

scenario('Ceph is asked through the console’s own node, and an OSD that is out is not green', '#/ceph', async ({ page, main }) => {
  const osd = { id: 7, name: 'osd.7', host: 'node3', status: 'up', in: 0 };
  await page.route('**/cluster/status', route => route.fulfill({ json: { data: [{ type: 'node', name: 'node2', online: 1, local: 1 }] } }));
  await page.route('**/nodes/node2/ceph/osd', route => route.fulfill({ json: { data: { root: { children: [osd] } } } }));
  await page.reload();
  await main.getByRole('row', { name: /osd\.7/ }).locator('.icon.warn').waitFor();
});

scenario('Ceph is asked through a node with a monitor if the console’s own node has none', '#/ceph', async ({ page, main }) => {
  await page.route('**/nodes/node1/ceph/*', route => route.fulfill({ status: 500, json: { message: 'ceph is not installed' } }));
  await page.route('**/ceph/cfg/raw', route => route.fulfill({ json: { data: '[global]\nmon_host = 10.0.3.3\n[mon.tiebreaker]\n[mon.node3]\n' } }));
  await page.reload();
  await main.getByRole('row', { name: /vm-pool/ }).waitFor();
});
