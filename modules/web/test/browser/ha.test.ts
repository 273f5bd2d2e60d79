// High availability, fencing, incidents and the forecast, in a real browser.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import type { Page } from 'playwright-core';
import { now } from '../mock/cluster';
import { incidentsOf } from '../mock/failover';
import { haState } from '../mock/ha';
import { impairmentState } from '../mock/impairments';
import { closeBrowser, visit, type Visit } from './visitor';

after(closeBrowser);

function helpers({ page, cluster }: Visit) {
  const dialog = page.getByRole('dialog');
  const main = page.locator('main');
  const writes = () => cluster.requests.filter(({ call }) => /^(?:POST|PUT|DELETE) \/cluster\/ha/.test(call)).map(({ call, parameters }) => [decodeURIComponent(call.replace('/cluster/ha', '')), parameters]);
  const press = (name: string) => dialog.getByRole('button', { name, exact: true }).click();
  return {
    dialog,
    main,
    writes,
    press,
    field: (label: string) => dialog.getByLabel(label, { exact: true }),
    click: (name: string) => main.getByRole('button', { name, exact: true }).click(),
    go: (hash: string) => page.evaluate(wanted => (location.hash = wanted), hash),
    async menu(row: string, item: string) {
      await main.getByRole('button', { name: `Actions: ${row}`, exact: true }).click();
      await page.getByRole('menuitem', { name: item }).click();
    },
    /** Submits the dialog, and checks the last request. */
    async sends(button: string, call: string, parameters: Record<string, string> = {}) {
      await press(button);
      await dialog.waitFor({ state: 'detached' });
      assert.deepEqual(writes().at(-1), [call, parameters]);
    },
  };
}

function story(name: string, hash: string, tell: (page: Page, tools: Visit & ReturnType<typeof helpers>) => Promise<void>, user = 'root@pam') {
  test(name, async () => {
    const visited = await visit(hash, { user });
    try {
      await tell(visited.page, { ...visited, ...helpers(visited) });
      assert.deepEqual(visited.troubles, []);
    } finally {
      await visited.end();
    }
  });
}

const digest = 'ha-digest';

story('resources are added, edited and removed, and HA is disarmed for a while', '#/ha', async (_, { cluster, dialog, main, writes, press, field, click, menu, sends }) => {
  cluster.guest('110').type = 'lxc';
  await menu('db-primary (102)', 'Edit…');
  await field('Max. restart').fill('');
  await field('Failback').uncheck();
  await field('Priority').fill('10');
  await field('Expendable').check();
  await sends('Save', 'PUT /resources/vm:102', { failback: '0', priority: '10', expendable: '1', delete: 'max_restart', digest });

  await menu('web-01 (100)', 'Edit…');
  await field('Requested state').selectOption('stopped');
  await press('Save');
  await dialog.getByRole('heading', { name: 'Shut down web-01 (100)' }).waitFor();
  assert.equal(writes().length, 1);
  await sends('Shut down', 'PUT /resources/vm:100', { state: 'stopped', digest });

  await click('Add resources');
  await field('dns-2 (108)').check();
  await dialog.locator('input[value="ct:110"]').check();
  await sends('Add', 'POST /resources', { sid: 'ct:110', state: 'started' });
  await main.getByLabel('Select gitlab (110)').check();
  await main.getByLabel('Select dns-2 (108)').check();
  await click('Edit…');
  await field('Max. relocate').fill('2');
  await sends('Save', 'PUT /resources/ct:110', { max_relocate: '2' });
  await click('Remove from HA…');
  await press('Remove from HA');
  await main.getByLabel('Select dns-2 (108)').waitFor({ state: 'detached' });
  assert.deepEqual(writes().slice(-2).map(([call]) => call).sort(), ['DELETE /resources/ct:110', 'DELETE /resources/vm:108']);

  await click('Disarm HA…');
  await sends('Disarm', 'POST /status/disarm-ha', { 'resource-mode': 'freeze', minutes: '60' });
  await main.getByText(/disarmed until/).waitFor();
  await click('Arm HA…');
  await sends('Arm HA', 'POST /status/arm-ha');
});

story('without a live manager or quorum, no resource is shown as started', '#/ha', async (_, { cluster, main, go }) => {
  const row = main.getByRole('row', { name: /web-02/ });
  await row.getByRole('cell', { name: 'started', exact: true }).nth(1).waitFor();
  haState(cluster).manager = 'unresponsive';
  await main.getByText('The HA manager on node1 is not responding.').waitFor();
  await row.getByText('unknown (last known: started)').waitFor();
  haState(cluster).manager = 'active';
  cluster.nodes.slice(1).forEach(node => (node.status = 'offline'));
  await main.getByText('This node has no quorum. Nodes without').waitFor();
  await row.getByText('unknown (last known: started)').waitFor();
  assert.equal(await main.getByRole('button', { name: /^Actions|Add resources|Disarm/ }).count(), 0);
  await go('#/what-if');
  await main.getByText(/There is no forecast without quorum|the cluster loses quorum/).waitFor();
}, 'reader@pve');

story('rules, start order, health checks and sites', '#/ha/rules', async (_, { dialog, main, press, field, click, go, menu, sends }) => {
  await click('Add a rule');
  await press('Add');
  await dialog.getByText('Select at least one node.').waitFor();
  await field('Name').fill('web');
  await field('web-01 (100)').check();
  await field('node1').check();
  await field('node3').check();
  await field('Priority of node3').fill('5');
  await field('Strict').check();
  await sends('Add', 'POST /rules', { rule: 'web', type: 'node-affinity', resources: 'vm:100', nodes: 'node1,node3:5', strict: '1' });
  await main.getByText('node3 (priority 5) and node1').waitFor();
  await menu('web', 'Edit…');
  await field('Strict').uncheck();
  await field('Enabled').uncheck();
  await sends('Save', 'PUT /rules/web', { type: 'node-affinity', disable: '1', delete: 'strict', digest });
  await menu('db-apart', 'Edit…');
  await field('Only a preference').check();
  await sends('Save', 'PUT /rules/db-apart', { type: 'resource-affinity', strict: '0', digest });
  await main.getByText('Anti-affinity (preference)').waitFor();
  await menu('db-apart', 'Remove…');
  await sends('Remove', 'DELETE /rules/db-apart');

  await go('#/ha/order');
  await menu('app-after-db', 'Edit…');
  await field('Readiness check').selectOption('tcp');
  await field('Host').fill('db');
  await field('Port').fill('5432');
  await sends('Save', 'PUT /quorate/order/app-after-db', { ready: 'tcp:db:5432' });

  await go('#/ha/probes');
  await click('Add a health check');
  await field('Check type').selectOption('http');
  await field('URL').fill('http://10.0.0.1/health');
  await sends('Add', 'POST /quorate/probes', { sid: 'vm:100', check: 'http://10.0.0.1/health' });
  await menu('db-primary (102)', 'Edit…');
  await field('Interval (s)').fill('30');
  await sends('Save', 'PUT /quorate/probes/vm:102', { interval: '30', digest });

  await go('#/ha/sites');
  await menu('lyon', 'Edit…');
  await field('node2').uncheck();
  await sends('Save', 'PUT /quorate/sites/lyon', { nodes: 'node1' });
});

story('impairments are explained, their actions enabled, and a node released', '#/ha/impairments', async (_, { cluster, main, press, click, go, sends }) => {
  const common = { name: '', stage: 'confirmed', effect: 'HA only reports this', guests: [] };
  const { faults } = impairmentState(cluster);
  faults.set('node1', [{ ...common, kind: 'uplink', text: "has no uplink on bridge 'vmbr0' (for 12 s)", guests: [{ sid: 'vm:100', outcome: 'it migrates live to node3', remedy: '' }] }]);
  faults.set('node2', [{ ...common, kind: 'quarantine', text: 'is quarantined after repeated failures, for another 42 min' }]);
  const [earlier] = incidentsOf(cluster);
  incidentsOf(cluster).unshift({
    ...earlier, number: 99, nodes: [], phases: [], guests: [], counts: { guests: 1, recovered: 0, down: 0 },
    impairment: { kind: 'evacuation', node: 'node1', cause: "node node1 has no uplink on bridge 'vmbr0'", detail: '', moved: 1, seconds: 4, ended: 0, moves: [{ vmid: 100, outcome: 'migrated', to: 'node3', seconds: 4 }] },
  });

  await click('Edit…');
  await press('Use the recommended actions');
  await sends('Save', 'PUT /quorate/impairments/options', { uplink: 'migrate', quarantine: 'avoid', digest: 'ha-digest' });
  await main.getByText('It migrates live to node3.').waitFor();

  await go('#/node/node2');
  await main.getByRole('heading', { name: 'node2', exact: true }).waitFor();
  await click('Release…');
  await sends('Release the node', 'POST /quorate/impairments/release/node2');

  await go('#/incident/99');
  await main.getByRole('heading', { name: 'HA evacuated 1 of 1 guest.' }).waitFor();
  await main.getByText('migrated live to node3').waitFor();
});

story('HA by default is enabled, and a guest opts out', '#/ha/default', async (_, { main, click, menu, sends }) => {
  await click('Change the setting');
  await sends('Save', 'POST /quorate/default', { action: 'enable' });
  await menu('web-01 (100)', 'Exclude…');
  await sends('Exclude', 'POST /quorate/default/vm:100', { action: 'exclude' });
  await main.getByText('opted out').waitFor();
});

story('fence devices are added and tested, and power is cut only for a typed name', '#/ha/fencing', async (page, { cluster, dialog, main, writes, press, field, click, menu, sends }) => {
  await menu('bmc1', 'Test');
  await dialog.getByText('bmc1: passed').waitFor();
  await press('Use cipher suite 17…');
  assert.equal(await field('Password').inputValue(), '');
  await sends('Save', 'PUT /quorate/fence/bmc1', { options: 'lanplus=1 cipher=17 privlvl=operator' });
  await menu('pdu', 'Edit…');
  await field('Outlets of node2').fill('4, 5');
  await sends('Save', 'PUT /quorate/fence/pdu', { nodes: 'node2/4,node2/5', priority: '1' });
  await menu('pdu', 'Test');
  await dialog.getByText('Unable to connect/login').first().waitFor();
  await page.keyboard.press('Escape');

  await click('Add a fence device');
  await field('Device type').selectOption('snmp');
  await field('Device address').fill('10.0.0.8');
  await field('SNMP community').fill('hush');
  await press('Add');
  await dialog.getByText('Enter the outlet number.').waitFor();
  await field('Outlets of node3').fill('3, 4');
  await sends('Add', 'POST /quorate/fence', { device: 'pdu-10.0.0.8', agent: 'fence_apc_snmp', ip: '10.0.0.8', priority: '2', options: 'community=hush', nodes: 'node3/3,node3/4' });
  await click('Fencing options…');
  await field('Fencing delay (s)').fill('10');
  await sends('Save', 'PUT /quorate/fence-options', { delay: '10' });

  await menu('node3', 'Power cycle…');
  const before = writes().length;
  await press('Power cycle');
  await dialog.getByText('Type node3 to confirm.').waitFor();
  assert.equal(writes().length, before);
  await field('To confirm, type node3').fill('node3');
  await sends('Power cycle', 'POST /quorate/fencing/node3/cycle');
  await menu('node3', 'Fencing drill…');
  await field('To confirm, type node3').fill('node3');
  await press('Run drill');
  await dialog.getByText('The drill passed with pdu-10.0.0.8/3.').waitFor();
  await page.keyboard.press('Escape');
  await main.getByRole('cell', { name: /passed, / }).waitFor();

  cluster.nodes[2].status = 'offline';
  await main.getByRole('row', { name: /node3 offline/ }).waitFor();
  await menu('node3', 'Confirm fencing manually…');
  await field('To confirm, type node3').fill('node3');
  await sends('Confirm fencing', 'POST /quorate/fencing/node3/confirm');
  await menu('node3', 'Power on…');
  await sends('Power on', 'POST /quorate/fencing/node3/on');
});

story("an incident is the server's record, also while requests fail", '#/incident/node1', async (page, { cluster, main, click, go }) => {
  const heading = main.getByRole('heading', { name: /^node1 failed\. HA restarted 3 guests within about 6\.9\ss\.$/ });
  await heading.waitFor();
  await main.getByText(/^about 2\.5\ss$/).waitFor();
  await main.getByText('bmc1: 2 of 2, reported by node2').waitFor();
  await main.getByRole('row', { name: /db-primary 102.*from node1 to node3/ }).waitFor();
  const [saved] = await Promise.all([page.waitForEvent('download'), click('Save as report')]);
  assert.equal(readFileSync(await saved.path(), 'utf8'), incidentsOf(cluster)[0].text);

  await page.route('**/quorate/incidents', route => route.fulfill({ status: 500, json: { message: 'cannot read the incidents' } }));
  await main.getByText('Cannot read the incidents').waitFor();
  await heading.waitFor();
  await page.unrouteAll();

  const lost = now() - 400;
  const guests = [{ vmid: 200, name: 'proxy', type: 'lxc', ha: 1, from: 'node1', outcome: 'down' } as const];
  incidentsOf(cluster).unshift({ number: 2, lost, open: 1, settled: 0, quorum: { lost, regained: lost + 300, by: 'node1' }, counts: { guests: 2, recovered: 0, down: 2 }, nodes: [{ node: 'node2', lost, evidence: [] }], phases: [], guests, text: '' });
  await go('#/incidents');
  await main.getByRole('link', { name: /The cluster had no quorum for 5\sminutes/ }).click();
  await main.getByText('node2 is offline and not fenced.').waitFor();
  await main.getByText('1 guest is hidden').waitFor();
  await go('#/incident/node3');
  await main.getByText('No such incident is recorded.').waitFor();
});

story('What if takes a PDU, and a bridge on one node', '#/what-if?lose=-', async (_, { main }) => {
  await main.getByRole('checkbox', { name: 'pdu-a' }).check();
  await main.getByRole('heading', { name: 'If pdu-a fails now, no running guest is affected.' }).waitFor();
  await main.getByRole('checkbox', { name: 'vmbr0' }).check();
  await main.getByLabel('Where vmbr0 fails').selectOption('network:vmbr0@node2');
  await main.getByRole('heading', { name: /^If vmbr0 \(node2\) and pdu-a fail now, \d+ guests? moves? to another node/ }).waitFor();
  await main.getByText('Which other networks use the same switches.').waitFor();
});

story('What if opens with a node, and its remedies can be applied', '#/what-if', async (_, { main, click, go, sends }) => {
  await main.getByRole('heading', { name: /^If node\d fails now,/ }).waitFor();
  await go('#/what-if?lose=node2');
  await main.getByRole('heading', { name: 'dns-1 (107) cannot fail over' }).waitFor();
  await main.getByText(/Memory assigned: \d+ of 192\sGiB, of which 8\sGiB new/).waitFor();
  await click('Add to HA…: gitlab (110)');
  await sends('Add', 'POST /resources', { sid: 'vm:110', state: 'started' });
  await main.getByRole('row', { name: /gitlab 110/ }).waitFor();
  await main.getByLabel('site lyon').check();
  await main.getByRole('heading', { name: 'If node1 and node2 fail now, the cluster loses quorum.' }).waitFor();
});
