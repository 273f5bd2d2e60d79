// Three hosts with systemd. VM 100 runs on the first and 101 on the second, which has ifupdown2. sample-tool 1.3 is offered.
import assert from 'node:assert/strict';
import { eventually, explained, says, textOf, visitAt } from '../lab/visitor';
import { FIRST_CONSOLE, on, root, task } from './hosts';

task('a bridge exists only once the change is applied', '#/node/node2/network', async ({ main, click, fill, submit }) => {
  await click('Add an interface');
  await fill({ Name: 'vmbr8', 'IPv4 address': '10.89.8.2/24' });
  await submit('Save as pending');
  await says(main, /Pending changes/);
  assert.doesNotMatch(await on(2, 'ip -brief address'), /vmbr8/);
  await click('Apply…');
  await submit('Apply');
  await eventually(async () => assert.match(await on(2, 'ip -brief address'), /vmbr8 .*10\.89\.8\.2\/24/));
  await main.getByText('Pending changes').waitFor({ state: 'detached' });
});

task('a rolling update is planned, started and followed', '#/update', async ({ main, click, submit }) => {
  await click('Start the rolling update…');
  await submit('Start');
  for (const host of [1, 2, 3]) {
    await eventually(async () => assert.match(await on(host, 'dpkg-query -W sample-tool'), /1\.3$/), 2000);
  }
  await says(main, /Rolling update finished/);
});

task('a limited user sees one guest, and no link leads to a refusal', '#/', async () => {
  await on(1, `pveum user add shop@pve --password ${root.password}`, 'pveum acl modify /vms/101 --users shop@pve --roles PVEVMUser');
  const limited = await visitAt(FIRST_CONSOLE, { ...root, user: 'shop@pve' });
  const { page, main, tree, go } = limited;
  const refused = new Set<string>();
  page.on('response', response => response.status() === 403 && refused.add(response.url()));
  await explained([limited], async () => {
    await says(tree, /guest101/);
    const linked = new Set(['#/guests']);
    for (const address of linked) {
      await go(address);
      await eventually(async () => assert.equal(await main.locator('.skeleton').count(), 0));
      assert.doesNotMatch(await textOf(page.locator('body')), /guest100|Permission (?:denied|check)/);
      const links = await page.locator('.shell a[href^="#/"]:not([target])').evaluateAll(all => all.map(link => link.getAttribute('href') ?? ''));
      links.filter(link => !link.startsWith('#/task/')).forEach(link => linked.add(link.split('?')[0]));
    }
    assert.ok(linked.has('#/guest/101/hardware'), [...linked].join(' '));
    assert.deepEqual([...refused], []);
  }).finally(limited.end);
});

/** As the cluster would have issued it at that time. */
async function ticketOfAge(seconds: number) {
  const text = `PVE:root@pam:${Math.floor(Date.now() / 1000 - seconds).toString(16).toUpperCase()}`;
  return `${text}::${await on(1, `printf %s ${text} | openssl dgst -sha1 -sign /etc/pve/priv/authkey.key | base64 -w0`)}`;
}

task('an expired session keeps the dialog, which is submitted after the new login', '#/access/groups', async ({ page, click, fill, submit }) => {
  const statusWithTicketOfAge = async (seconds: number) => {
    await page.context().addCookies([{ name: 'PVEAuthCookie', value: encodeURIComponent(await ticketOfAge(seconds)), url: FIRST_CONSOLE }]);
    return page.evaluate(async () => (await fetch('/api2/json/version')).status);
  };
  await click('Add a group');
  await fill({ Name: 'night-shift' });
  assert.equal(await statusWithTicketOfAge(60), 200);
  assert.equal(await statusWithTicketOfAge(2 * 3600 + 60), 401);
  const signIn = page.getByRole('dialog', { name: 'Your session has expired' });
  await signIn.getByLabel('Password').fill(root.password);
  await page.keyboard.press('Enter');
  await signIn.waitFor({ state: 'detached' });
  await submit('Add');
  assert.match(await on(3, 'pveum group list'), /night-shift/);
});
