import { expect, it } from 'vitest';
import { resolveConfig } from '../../../../src/config/resolve.ts';
import type { Variables } from '../../../../src/util/input.ts';
import { createFakeMachine } from '../../../support/fake-machine.ts';

/** Uses each construct of the original. */
const BASE = `dataDir=/var/lib/zookeeper/data
dataLogDir=/var/lib/zookeeper/log
{# A table of variables #}
{% set keys = {
  'ZOOKEEPER_CLIENT_PORT' : 'clientPort',
  'ZOOKEEPER_JUTE_MAX_BUFFER': 'jute.maxbuffer',
  'ZOOKEEPER_OWN_COUNT': 'snapCount'
 } -%}
{% for name, key in keys.items() -%}
{% if env.get(name) != None -%}
{{key}}={{env[name]}}
{% endif -%}
{% endfor -%}
{% if env['ZOOKEEPER_SERVERS'] %}
{% set hosts = env['ZOOKEEPER_SERVERS'].split(';') %}
{% for host in hosts %}
server.{{ loop.index }}={{host}}
{% endfor %}
{% endif %}
`;

async function resolve(template: string, variables: Variables = { ZOOKEEPER_CLIENT_PORT: '2191' }) {
  const files = { '/etc/confluent/docker/zookeeper.properties.template': template };
  const machine = createFakeMachine({ release: '3.9.7', variables, files });
  const { config, findings } = await resolveConfig(machine, { versionAssumption: { kind: 'nothing' } });
  const lines = config?.plan.files.find(({ path }) => path.endsWith('zoo.cfg'))?.content.split('\n');
  return { lines, findings: findings.filter(({ code }) => code.startsWith('ZK-DIALECT')) };
}

it('the variables of the table and the server list take effect, without a warning', async () => {
  const { lines, findings } = await resolve(BASE, {
    ZOOKEEPER_CLIENT_PORT: '2191',
    ZOOKEEPER_OWN_COUNT: '777',
    ZOOKEEPER_JUTE_MAX_BUFFER: '4000000',
    ZOOKEEPER_SERVER_ID: '1',
    ZOOKEEPER_SERVERS: 'a:2888:3888;b:2888:3888;c:2888:3888',
  });
  expect(findings).toEqual([]);
  expect(lines).toEqual(expect.arrayContaining(['clientPort=2191', 'snapCount=777', 'server.3=c:2888:3888']));
});

it.each([
  'maxCnxns=7',
  "maxCnxns={{ env['LIMIT'] }}",
  'maxCnxns={{ env.LIMIT }}',
  `maxCnxns={{ env.get("ABSENT", '7') }}`,
  "maxCnxns={{ env['ABSENT'] | default('7') }}",
  "maxCnxns=7\n{% if env.get('ABSENT') %}\nmaxCnxns=8\n{% endif %}",
  "{% if env['LIMIT'] == '8' %}\nmaxCnxns=8\n{% else %}\n{% if env.LIMIT %}\nmaxCnxns=7\n{% endif %}\n{% endif %}",
])('the added key in %j takes effect', async (addition) => {
  const { lines, findings } = await resolve(BASE + addition, { ZOOKEEPER_CLIENT_PORT: '2191', LIMIT: '7' });
  expect(findings).toEqual([]);
  expect(lines).toEqual(expect.arrayContaining(['clientPort=2191', 'maxCnxns=7']));
});

it('a variable that the template does not read has no effect, as in the original image', async () => {
  const { lines, findings } = await resolve(BASE, {
    ZOOKEEPER_CLIENT_PORT: '2191',
    ZOOKEEPER_SKIP_ACL: 'yes',
  });
  expect(lines).not.toContain('skipACL=yes');
  expect(findings).toMatchObject([{ code: 'ZK-DIALECT-005', subject: 'ZOOKEEPER_SKIP_ACL' }]);
});

it.each([
  "{% include 'more' %}",
  "maxCnxns={{ env['LIMIT'] | int * 2 }}",
  "{% if not env['OPEN'] %}\nsslQuorum=true\n{% endif %}",
  "{% if env['A'] %}\n{% elif env['B'] %}\nsslQuorum=true\n{% endif %}",
])('a template with %j prevents the start, and the message says what to set', async (addition) => {
  expect(await resolve(BASE + addition)).toMatchObject({
    lines: undefined,
    findings: [{ code: 'ZK-DIALECT-014', remedy: expect.stringContaining('ZK_EXTRA_CONFIG') }],
  });
});
