// ACME accounts, plugins and certificates.
import type { AcmeStatus } from '../../src/api/answers';
import { stateOf, type Answers } from './api';
import { now } from './cluster';

const DIRECTORY = 'https://acme.example.org/directory';

const certificates = stateOf(() => ({ state: 'custom' as AcmeStatus['state'] }));

export const acme: Answers = {
  'GET /cluster/acme/account': () => [{ name: 'lyon' }],
  'GET /cluster/acme/account/lyon': () => ({ account: { status: 'valid', contact: ['mailto:ops@example.org'] }, directory: DIRECTORY, location: 'https://acme.example.org/account/1' }),
  '(?:POST|PUT|DELETE) /cluster/acme/account.*': cluster => cluster.start('acmeupdate', 'lyon'),
  'GET /cluster/acme/directories': () => [{ name: 'Example CA', url: DIRECTORY }],
  'GET /cluster/acme/meta': (_, __, { directory }) => ({ termsOfService: new URL('terms', directory).href, caaIdentities: [], externalAccountRequired: Number(directory !== DIRECTORY) }),
  'GET /cluster/acme/challenge-schema': () => [{ id: 'nsupdate', name: 'RFC 2136', type: 'dns', schema: { fields: { NSUPDATE_SERVER: { description: 'The DNS server', type: 'string' } } } }],
  'GET /cluster/acme/plugins': ({ user }) => [
    { plugin: 'bind', type: 'dns', api: 'nsupdate', data: `NSUPDATE_SERVER=${user === 'root@pam' ? 'ns.example.org' : '**********'}`, digest: 'p1' },
    { plugin: 'standalone', type: 'standalone', digest: 'p1' },
  ],
  '(?:POST|PUT|DELETE) /cluster/acme/plugins.*': () => undefined,
  'GET /nodes/\\w+/quorate/acme': cluster => {
    const { state } = certificates(cluster);
    return { state, account: 'lyon', domains: ['pve.example.org'], failures: 0, ...(state === 'managed' && { 'next-renewal': now() + 60 * 86400 }) };
  },
  '(POST|PUT|DELETE) /nodes/\\w+/certificates/acme/certificate': (cluster, [verb]) =>
    cluster.start({ POST: 'acmenewcert', PUT: 'acmerenew' }[verb] ?? 'acmerevoke', '', () => (certificates(cluster).state = verb === 'DELETE' ? 'not-ordered' : 'managed')),
};
