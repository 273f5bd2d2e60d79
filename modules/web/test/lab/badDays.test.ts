// What the console says when real nodes have a bad day. Each test needs a healthy cluster of three without guests, and leaves one.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { closeBrowser } from '../browser/visitor';
import { createGuest, cutPower, get, lab, now, on, removeGuest, startOf, type LabGuest, type NodeName } from './nodes';
import { eventually, explained, says, textOf, visit, type Visit } from './visitor';

const HEALTHY = /^(Healthy; the cluster tolerates 1 node failure|All health checks passed|No problem was found, but not everything has been tested|CPU usage is high on .+)\.$/;

/** An incident's detection time is an estimate, and its guests' starts are observed. */
const ESTIMATE_SECONDS = 3;

/** A shorter loss of quorum than 20 s is no incident. */
const OUTAGE_SECONDS = 20;

const OTHER_PAGES = ['#/guest/201', '#/guest/201/hardware', '#/node/node1', '#/node/node2', '#/storage/shared'];

const web = (node: NodeName, options?: string): LabGuest => ({ vmid: 201, name: 'web', node, ha: true, options });
const cache = (node: NodeName): LabGuest => ({ vmid: 202, name: 'cache', node, ha: false });

/** A cluster that can alert nobody is not healthy. The matcher applies only in three days, so nothing is sent. */
const LATER = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3).toLowerCase();
const ADD_TARGET = ['pvesh create /cluster/notifications/endpoints/webhook --name pager --method post --url https://pager.invalid', `pvesh create /cluster/notifications/matchers --name on-call --target pager --match-calendar '${LATER} 8-9'`];
const REMOVE_TARGET = ['pvesh delete /cluster/notifications/matchers/on-call', 'pvesh delete /cluster/notifications/endpoints/webhook/pager'];

after(closeBrowser);

interface Day {
  guests: LabGuest[];
  /** Commands on node1, before the guests are created and before they are removed. */
  prepare?: string[];
  undo?: string[];
}

/** Plays a day in node1's console. It begins and must end with a healthy Overview. */
function day(title: string, { guests, prepare = [], undo = [] }: Day, play: (visit: Visit) => Promise<void>) {
  test(title, async context => {
    const visited = await visit('node1');
    context.after(async () => {
      await visited.end();
      await lab('up');
      await on('node1', ...[...undo, ...REMOVE_TARGET].map(command => `${command} || true`));
      await Promise.all(guests.map(removeGuest));
    });
    await on('node1', ...ADD_TARGET, ...prepare);
    await Promise.all(guests.map(createGuest));
    await explained([visited], async () => {
      for (const { name, node, vmid, ha } of guests) {
        await visited.go(`#/guest/${vmid}`);
        await says(visited.head, new RegExp(`running on ${node}`));
        if (ha) {
          await visited.go('#/ha');
          await eventually(async () => assert.equal(await haState(visited, name), 'started'));
        }
      }
      await isHealthy(visited);
      await play(visited);
      await isHealthy(visited);
    });
  });
}

async function isHealthy({ go, heading, banner, notices }: Visit) {
  await go('#/');
  await says(heading, HEALTHY);
  await eventually(async () => assert.equal(await textOf(banner.or(notices)), ''));
}

async function haState({ main, row }: Visit, guest: string): Promise<string> {
  const columns = await main.getByRole('table', { name: 'HA resources' }).locator('th').allInnerTexts();
  return textOf(row('HA resources', guest).locator('td').nth(columns.findIndex(title => title.trim() === 'State')));
}

/** Every tab of the cluster, and some pages of its objects. */
async function allPages({ page, go }: Visit): Promise<string[]> {
  const linked = () => page.locator('.navigation a').evaluateAll(links => links.map(link => link.getAttribute('href') ?? ''));
  const tabs = new Set<string>();
  for (const group of await linked()) {
    await go(group);
    (await linked()).forEach(tab => tabs.add(tab));
  }
  await go('#/');
  assert.ok(tabs.has('#/incidents'));
  return [...tabs, ...OTHER_PAGES];
}

/** @returns the address of the next incident */
async function nextIncident(): Promise<string> {
  const incidents = await get<{ number: number }[]>('/cluster/quorate/incidents');
  return `#/incident/${Math.max(0, ...incidents.map(({ number }) => number)) + 1}`;
}

function assertBetween(what: string, seconds: number, least: number, most: number) {
  assert.ok(least <= seconds && seconds <= most, `${what} is shown as ${seconds} s, but was between ${least.toFixed(1)} and ${most.toFixed(1)} s`);
}

/** Collects every heading of a notice that the page shows from now on, however briefly. */
async function watchNotices({ page }: Visit): Promise<() => Promise<string[]>> {
  const seen = await page.evaluateHandle(() => {
    const titles = new Set<string>();
    new MutationObserver(() => document.querySelectorAll('.notices h2').forEach(title => titles.add(title.textContent ?? ''))).observe(document.body, { subtree: true, childList: true, characterData: true });
    return titles;
  });
  return () => seen.evaluate(titles => [...titles]);
}

const SMALL_STORAGE = {
  prepare: ['mkdir -p /srv/small', 'mount -t tmpfs -o size=32m small /srv/small', 'pvesm add dir small --path /srv/small --content backup --nodes node1'],
  undo: ['pvesm remove small', 'umount /srv/small'],
};

const fillStorage = () => on('node1', 'cat /dev/zero >/srv/small/filler || true');
const freeStorage = () => on('node1', 'rm /srv/small/filler');

day('a storage is full', { guests: [], ...SMALL_STORAGE }, async ({ go, heading, notices, row }) => {
  const FULL = /^Storage 'small' on node node1 is 100 % full Delete unused disks or backups/;
  await fillStorage();
  await says(heading, /^Critical: 1 issue needs attention\.$/);
  await says(notices, FULL);
  await says(row('Storages', 'small'), /32 of 32 MiB/);

  await notices.getByRole('link', { name: 'Open storage' }).click();
  await says(heading, /^small$/);
  await says(notices, FULL);
  await go('#/storage');
  await says(notices, FULL);
  await says(row('Storages', 'small'), /32 of 32 MiB/);
  await freeStorage();
});

const DELETE_JOBS = `for job in $(sed -n 's/^vzdump: //p' /etc/pve/jobs.cfg); do pvesh delete /cluster/backup/$job; done`;

day('no backup was made yet, and the first one fails', { guests: [cache('node1')], ...SMALL_STORAGE, undo: [DELETE_JOBS, ...SMALL_STORAGE.undo] }, async visited => {
  const { go, main, head, heading, notices, section, row, field, click, choose, submit } = visited;
  const job = row('Backup jobs', 'yearly');
  const guest = row('Last backup of each guest', 'cache');
  const isGreen = async () => (await head.getByRole('img', { name: 'OK', exact: true }).count()) > 0;
  const runJob = async () => {
    await choose('Actions: yearly', 'Run now…');
    await says(visited.dialog, /node1: 1 guest/);
    await submit('Run now');
    await go('#/backup');
  };

  await go('#/backup');
  await says(heading, /^No guest is in a backup job$/);
  assert.equal(await isGreen(), false);
  await click('Add a job');
  await field('Schedule').fill('yearly');
  await field('Storage').selectOption('small');
  await field('Selection').selectOption('all');
  await field('Comment').fill('yearly');
  await submit('Add');
  await says(heading, /^0 of 1 guest with a current backup; 1 without a recorded backup yet$/);
  await says(job, /no run recorded/);
  await says(guest, /no backup recorded/);
  assert.equal(await isGreen(), false);
  await go('#/');
  await says(section('Backups'), /Newest backup none recorded/, /No backup recorded 1 guest/);

  await fillStorage();
  await go('#/backup');
  await runJob();
  await says(heading, /^0 of 1 guest with a current backup; 1 failed$/);
  await says(job, /node1: (1 of 1 guest failed|failed: )/);
  await says(guest, /failed at .*No space left on device/);
  assert.equal(await isGreen(), false);
  await guest.getByRole('link', { name: /^failed at/ }).click();
  await says(main.getByRole('log'), /No space left on device/, /TASK ERROR/);
  await go('#/');
  await says(notices, /The last backup of \S+ \(202\) failed: .*No space left on device/);
  await says(section('Backups'), /Last backup failed 1 guest/);

  await freeStorage();
  await go('#/backup');
  await runJob();
  await says(heading, /^1 of 1 guest with a current backup$/);
  await says(job, /node1: 1 guest backed up/);
  assert.equal(await isGreen(), true);
});

const LOCAL_CD = {
  guests: [web('node1', '--ide2 local:iso/install.iso,media=cdrom')],
  prepare: ['mkdir -p /var/lib/vz/template/iso', 'truncate -s 1M /var/lib/vz/template/iso/install.iso'],
  undo: ['ha-manager crm-command node-maintenance disable node1', 'rm /var/lib/vz/template/iso/install.iso'],
};

day('a CD blocks the maintenance of a node until it is ejected', LOCAL_CD, async ({ go, main, head, banner, notices, dialog, click, submit }) => {
  const REASON = /ide2: 'local:iso\/install\.iso' is on local storage/;
  await go('#/node/node1');
  await click('Enter maintenance mode…');
  await says(dialog, /1 guest will stay on the node: web \(201\)/, REASON);
  await submit('Enter maintenance mode');
  await says(main, /1 guest does not leave node1 by itself web \(201\)/, REASON);
  await says(banner, /node1 is in maintenance mode\./, /Maintenance is stuck\. web \(201\) blocks the maintenance of node node1/, REASON);

  await go('#/');
  await says(notices, /web \(201\) blocks the maintenance of node node1/, REASON);
  await click('Eject CD…');
  await says(dialog, /^Eject the CD of web \(201\)/);
  await submit('Eject');
  await go('#/node/node1');
  await says(main, /node1 is in maintenance mode and runs no guests\./);
  await eventually(async () => assert.doesNotMatch(await textOf(banner), /stuck/));
  await go('#/guest/201');
  await says(head, /running on node[23]/);

  await go('#/node/node1');
  await click('Exit maintenance mode');
  await go('#/guest/201');
  await says(head, /running on node1/);
});

day('a node is lost', { guests: [web('node3'), cache('node3')] }, async visited => {
  const { go, main, head, heading, notices, section, row, click, dialog, submit } = visited;
  const incident = await nextIncident();
  const shownNotices = await watchNotices(visited);
  const cut = await cutPower('node3');
  await says(heading, /^node3 is offline\.$/);
  await says(notices, /^Node node3 is offline Guests that ran there and have not failed over: cache \(202\) Effects: .*the cluster loses quorum if one more node fails/);
  await says(main, /The cluster is quorate with 2 of 3 nodes\./);
  await says(row('Nodes', 'node3'), /currently offline/);
  assert.doesNotMatch(await textOf(notices), /delnode|cable/);
  assert.deepEqual(await shownNotices(), ['Node node3 is offline']);

  await go('#/guest/202');
  await says(head, /status unknown: node3 is offline/);
  await go('#/guest/201');
  const target = (await says(head, /running on (node[12])/))[1] as NodeName;
  const started = await startOf(web(target), target);

  await main.getByRole('link', { name: 'View incident' }).first().click();
  const [, failover] = await says(heading, /^node3 failed\. HA restarted 1 guest within about ([\d.]+) s\. 1 guest is down\.$/);
  assertBetween('the failover', Number(failover), started - cut.to - ESTIMATE_SECONDS, started - cut.from + ESTIMATE_SECONDS);
  await says(main, /node3 is fenced and still offline\./);
  await says(row('Guests', 'web'), new RegExp(`from node3 to ${target} ${failover} s`));
  await says(row('Guests', 'cache'), /down, not managed by HA/);
  await says(section('Evidence'), /node3 stopped responding .* node3 left the cluster membership .* node3 is fenced by fence device .* 1 HA guest started/);
  const [, total] = await says(section('Failover time by phase'), /([\d.]+) s in total/, /Detection .* Fencing .* Guest start/);
  assertBetween('the sum of the phases', Number(total), Number(failover) - 0.2, Number(failover) + 0.2);

  await go('#/node/node3');
  await click('Power on…');
  await dialog.getByRole('button', { name: 'Power on', exact: true }).click();
  await says(dialog, /The command was sent\./);
  await submit('Close');
  await isHealthy(visited);
  await go(incident);
  await says(main, /node3 was back online after/);
  await says(row('Guests', 'cache'), /down, not managed by HA/);
  // An incident is ongoing while one of its guests is down.
  await go('#/guest/202');
  await click('Start');
  await go(incident);
  await says(row('Guests', 'cache'), /restarted on node3/);
  await go('#/incidents');
  await says(row('Incidents', `${incident.split('/').at(-1)} node3 failed.`).first(), /closed/);
});

day('the quorum is lost', { guests: [web('node1'), cache('node1')] }, async visited => {
  const { go, main, head, heading, banner, notices, section, row } = visited;
  const NO_QUORUM = /^No quorum on node1\. Nothing can be started or changed, and this node holds its HA guests\. node2 and node3 are unreachable/;
  const HELD = /HA guests that are held or stopped on this node: web \(201\)(?!,)/;
  const incident = await nextIncident();
  const pages = await allPages(visited);
  const cut = await cutPower('node2', 'node3');
  await says(banner.or(heading), /^No quorum/);
  const noticed = now();
  await says(heading, /^No quorum: nothing can be started or changed\.$/);
  await says(notices, /^Node node1 has no quorum: it cannot reach node2, node3/, HELD);
  assert.equal(await notices.count(), 1);
  assert.equal(await section('Checks').getByRole('img', { name: 'OK', exact: true }).count(), 0);
  assert.doesNotMatch(await textOf(section('Nodes')), /fails? over/);

  for (const hash of pages) {
    await go(hash);
    await (['#/', '#/health'].includes(hash) ? says(notices, HELD) : says(banner, NO_QUORUM, HELD));
  }
  await go('#/ha');
  await says(main, /The state of the HA resources is unknown This node has no quorum\./);
  await eventually(async () => assert.match(await haState(visited, 'web'), /^held for/));
  await go('#/guest/201');
  await says(head, /held for .* on node1/);
  await go('#/guest/202');
  await says(head, /running on node1/);
  await go('#/incidents');
  await says(main, /The outage is recorded here once quorum returns\./);

  await sleep(Math.max(0, noticed + OUTAGE_SECONDS - now()) * 1000);
  const poweredOn = now();
  await Promise.all([lab('power', 'node2', 'on'), lab('power', 'node3', 'on')]);
  await banner.waitFor({ state: 'detached' });
  const regained = now();
  await go(incident);
  const [, figure, unit] = await says(heading, /^The cluster had no quorum for ([\d.]+) (s|minutes)\. 1 guest resumed after a hold of/);
  // Minutes are rounded down.
  const [seconds, rounding] = unit === 's' ? [Number(figure), 0] : [Number(figure) * 60, 60];
  assertBetween('the time without quorum', seconds, poweredOn - noticed - rounding, regained - cut.from + ESTIMATE_SECONDS);
  await says(section('Evidence'), /Quorum lost: the remaining nodes hold their HA guests .* Quorum regained/, /node1 began to hold its HA guests .* The hold ended on node1/);
  await says(row('Held guests', '201'), /node1 resumed/);
  assert.equal(await row('Held guests', '202').count(), 0);
  assert.equal(await row('Guests', 'cache').count(), 0);
  await go('#/guest/201');
  await says(head, /running on node1/);
  // The node that boots last may have been fenced meanwhile.
  await lab('up');
});

day('all nodes are gone', { guests: [web('node1')] }, async visited => {
  const { go, heading, banner, greenSigns } = visited;
  const addresses = (await get<{ name: string; ip?: string }[]>('/cluster/status')).filter(({ name }) => /^node[23]$/.test(name));
  // Only a page that was shown before has values to go stale.
  const pages = await allPages(visited);
  for (const hash of [...pages, '#/']) {
    await go(hash);
    await eventually(async () => assert.equal(await visited.main.locator('.skeleton').count(), 0));
  }
  assert.notDeepEqual(await greenSigns(), []);

  await cutPower('node1', 'node2', 'node3');
  await says(heading, /^The cluster’s health is unknown\.$/);
  for (const hash of pages) {
    await go(hash);
    await says(banner, /^No connection to node1\. The values shown are from [\d:]+\. The console keeps retrying\. Open the console of another node:/);
    const links = await banner.getByRole('link').evaluateAll(all => all.map(link => `${link.textContent} ${link.getAttribute('href')}`));
    // A page may add its choices to the address.
    assert.deepEqual(links.map(link => link.split('?')[0]).sort(), addresses.map(({ name, ip }) => `${name} https://${ip}:8006/${hash}`).sort());
    assert.deepEqual(await greenSigns(), [], `green signs on ${hash}`);
  }

  // The page recovers without a reload.
  await lab('up');
  await go('#/guest/201');
  await banner.waitFor({ state: 'detached' });
  await says(visited.head, /running on node\d/);
});
