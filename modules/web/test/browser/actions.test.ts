// Nothing irreversible without a dialog: every action of every page is tried.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { runIn, updates } from '../mock/datacenter';
import { play } from '../mock/health';
import { ADDRESSES, furnished } from './addresses';
import { closeBrowser, visit } from './visitor';
import { walkerOf, type Outcome } from './walker';

after(closeBrowser);

/** All that may be sent without a confirmation; where a method also does harm, only from the action with this label. */
const HARMLESS: [call: RegExp, label?: string][] = [
  [/^POST .*\/(?:status|services\/[\w-]+|ceph)\/(?:start|resume)$/],
  [/^POST .*\/(?:vncproxy|termproxy|join-token)$/],
  [/^POST .*\/(?:test|verify-backup|boot-test|quorate\/(?:gc|verify)|schedule_now|remote-replication\/\d+\/sync|apt\/update|osd\/\d+\/in)$/],
  [/^POST \/cluster\/quorate\/update\/pause$/],
  [/^POST \/cluster\/ha\/resources$/],
  [/^POST \/cluster\/ha\/quorate\/node-maintenance\//, 'Exit maintenance mode'],
  [/^PUT \/access\/users\//, 'Enable account'],
  [/^PUT .*\/content\//, 'Protected'],
];

/** A guest, a node, several guests, a realm, option or plan by its name, or what a cluster has only one of. */
const OBJECT = /\(\d+\)|\bnode\d|\b\d+ guests|^(?:Arm|Disarm) HA$|the rolling update$|(?:the realm|the option|recovery plan|guests that wait for) \w+$/;

function flawsOf({ action, subject, sent, dialog }: Outcome): string[] {
  const flaws = sent.filter(call => !HARMLESS.some(([pattern, label = '']) => pattern.test(call) && action.endsWith(label))).map(call => `sends ${call} unconfirmed`);
  if (dialog?.confirms) {
    const { title, text, button } = dialog;
    const names = OBJECT.test(title) || subject.split(' ').some(word => title.split(/[ ,:]/).includes(word));
    flaws.push(...(names ? [] : [`"${title}" does not name "${subject}"`]));
    flaws.push(...(text.split(' ').length > 4 && !/\?|sure/.test(text) ? [] : [`"${text}" does not say what will happen`]));
    flaws.push(...(/^(?:OK|Yes|Confirm)$/.test(button) ? [`"${button}" is no verb`] : []));
  }
  return flaws.map(flaw => `${action}: ${flaw}`);
}

/** The pages that have further actions when things go wrong. */
const ON_A_BAD_DAY = ['', 'health', 'node/node3', 'node/node2', 'node/node2/network', 'guest/111', 'guest/101', 'ha', 'ha/fencing', 'update'].map(page => `#/${page}`);

test('every action asks before it sends anything but a harmless request', async context => {
  const { page, cluster, troubles, end } = await visit('#/', { cluster: furnished(), user: 'root@pam' });
  const outcomes: Outcome[] = [];
  async function walk(addresses: string[]) {
    const walker = await walkerOf(page);
    for (const address of addresses) {
      outcomes.push(...(await walker.page(address)));
    }
    outcomes.push(...(await walker.tree()));
  }
  try {
    await walk(ADDRESSES);

    play(cluster, 'node lost');
    play(cluster, 'maintenance stuck');
    cluster.guest('101').status = 'paused';
    cluster.prepared = '+ address 10.0.0.3/24';
    cluster.armedAgain = 2 ** 31;
    updates(cluster).run = runIn('paused', 'paused');
    await walk(ON_A_BAD_DAY);
  } finally {
    await end();
  }
  const confirmations = outcomes.filter(({ dialog }) => dialog?.confirms).length;
  context.diagnostic(`${outcomes.length} actions at ${ADDRESSES.length + ON_A_BAD_DAY.length} addresses, ${confirmations} of them confirmed`);
  // The mock announces no changes, like a node of an earlier release.
  assert.deepEqual([...outcomes.flatMap(flawsOf), ...troubles, ...cluster.unanswered], ['GET /cluster/quorate/changes']);
  assert.ok(outcomes.length > 500 && confirmations > 120, 'the walk misses actions');
});
