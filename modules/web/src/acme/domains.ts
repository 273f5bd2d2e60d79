// A node's ACME domains. Each has an option acmedomainN, or stands in the list of the option acme, which allows no plugin.
import { edits, type Values } from '../api/edit';
import { ApiError } from '../api/request';
import { partsOf, written } from '../guests/property';
import { t } from '../ui/words';

export interface Domain {
  /** The option of the node that holds it. */
  option: string;
  domain: string;
  /** Empty for the built-in HTTP challenge. */
  plugin: string;
  alias: string;
}

export const DOMAIN_OPTIONS = [0, 1, 2, 3, 4, 5].map(index => `acmedomain${index}`);

const general = (config: Values) => partsOf(config.acme ?? '', '');
const listIn = (config: Values) => (general(config).get('domains') ?? '').split(/[; ]/).filter(Boolean);
const withList = (config: Values, names: string[]) => ({
  ...config,
  acme: written(general(config).set('domains', names.join(';')), '', { domains: 'domain' }),
});

export const accountIn = (config: Values) => general(config).get('account') ?? 'default';

export const accountChange = (config: Values, account: string) => ({ acme: written(general(config).set('account', account), '') });

export const domainsIn = (config: Values): Domain[] => [
  ...[...new Set(listIn(config))].map(domain => ({ option: 'acme', domain, plugin: '', alias: '' })),
  ...DOMAIN_OPTIONS.filter(option => config[option]).map(option => {
    const { domain = '', plugin = '', alias = '' } = Object.fromEntries(partsOf(config[option], 'domain'));
    return { option, domain, plugin: plugin === 'standalone' ? '' : plugin, alias };
  }),
];

const without = (config: Values, { option, domain }: Domain): Values =>
  option === 'acme'
    ? withList(
        config,
        listIn(config).filter(each => each !== domain),
      )
    : { ...config, [option]: '' };

export const domainRemoval = (config: Values, old: Domain) => edits(config, without(config, old));

/** The parameters that add a domain, or replace `old` with it. */
export function domainChange(config: Values, { domain, plugin, alias = '' }: Values, old?: Domain): Values {
  const rest = old ? without(config, old) : config;
  const option = DOMAIN_OPTIONS.find(each => each === old?.option) ?? DOMAIN_OPTIONS.find(each => !rest[each]);
  if (option) {
    const parts = new Map(Object.entries({ domain, plugin, alias }));
    return edits(config, { ...rest, [option]: written(parts, 'domain', { domain: 'domain', plugin: 'plugin', alias: 'alias' }) });
  }
  if (plugin) {
    throw new ApiError(0, '', {
      plugin: t('Only {n} domains of a node can have a plugin. Remove one, or use the HTTP challenge.', { n: DOMAIN_OPTIONS.length }),
    });
  }
  return edits(config, withList(rest, [...listIn(rest), domain]));
}
