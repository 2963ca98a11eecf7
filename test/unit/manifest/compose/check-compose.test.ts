import { describe, expect, it } from 'vitest';
import { checkComposeFile } from '../../../../src/manifest/compose/check-compose.ts';
import { interpolate } from '../../../../src/manifest/compose/interpolate.ts';
import type { CheckResult } from '../../../../src/manifest/result.ts';
import { parseYamlDocuments } from '../manifests.ts';

const FILES: Readonly<Record<string, string>> = {
  '.env': 'TICK=2600\nEMPTY=\n',
  'zk.env': 'ZK_REPLICAS=1\n# a comment\nZK_TICK_TIME="2500"\nZK_INIT_LIMIT=7\n',
  'more.env': 'ZK_INIT_LIMIT=8',
  './zoo.cfg':
    'tickTime=2700\ndataDir=/data\nserver.1=one:2888:3888\nserver.2=two:2888:3888\nserver.3=zk:2888:3888',
  'compose.json': '{}',
  'compose.override.yaml': 'services: {zk: {environment: [ZK_INIT_LIMIT=9]}}',
};
const MISSING = { ok: false, problem: 'does not exist' } as const;
const read = (path: string) => {
  const text = FILES[path];
  return text === undefined ? MISSING : ({ ok: true, text } as const);
};

const checkCompose = (text: string, name = 'zookeeper.yml') =>
  checkComposeFile({ name, document: parseYamlDocuments(text)[0], read }, { kind: 'newest' });
async function checkService(lines: string, name?: string): Promise<CheckResult> {
  const [result] = await checkCompose(`services:\n  zk:\n${lines.replaceAll(/^/gm, '    ')}`, name);
  return result as CheckResult;
}
const getSettings = ({ settings }: CheckResult, ...names: string[]) =>
  names.map((name) => settings?.find(({ setting }) => setting === name)?.value);
const listCodes = ({ findings }: CheckResult) => findings.map(({ code }) => code);

describe('Compose variable interpolation', () => {
  it.each([
    ['$$A', '$A'],
    ['$TICK-${TICK}', '2600-2600'],
    ['${A:-${B:-3}}', '3'],
    ['${A-${TICK:-1}}x', '2600x'],
    ['${EMPTY:-3}${EMPTY-4}', '3'],
    ['${TICK:+a}${A:+b}', 'a'],
    ['5 $ and $', '5 $ and $'],
  ])('variable references and defaults are expanded as Docker Compose does (%s gives %s)', (text, value) => {
    expect(interpolate(text, { TICK: '2600', EMPTY: '' })).toEqual({ value, missing: [] });
  });

  it.each([
    ['zk:${A}', '$A'],
    ['zk:${A:?say it}', '$A'],
    ['zk:${B:-${A}}', '$A'],
    ['zk:{{.Task.Slot}}', '{{.Task.Slot}}'],
  ])(
    'a reference that cannot be resolved stays in the text and is listed as missing (case: %s)',
    (text, name) => {
      expect(interpolate(text, {})).toEqual({ value: `zk:${name}`, missing: [name] });
    },
  );
});

describe('check --manifest on a Compose service', () => {
  it.each([
    [3, 'stop_grace_period: 5s', true],
    [3, 'stop_grace_period: 6500ms', true],
    [3, 'stop_grace_period: 1m5s', false],
    [3, 'stop_grace_period: $GRACE', false],
    [3, '', false],
    [1, 'stop_grace_period: 1s', false],
  ])('with %i members, "%s" ends before the member has stopped: %s', async (count, line, expected) => {
    const servers = ['zk', 'two', 'three']
      .slice(0, count)
      .map((host, index) => `server.${index + 1}=${host}:2888:3888`);
    const environment = `environment: {ZOO_MY_ID: 1, ZOO_SERVERS: "${servers.join(' ')}"}`;
    const result = await checkService(`image: zk-entrypoint:3.9\n${environment}\n${line}`);
    expect(listCodes(result).includes('ZK-MANIFEST-053')).toBe(expected);
  });

  it("wurstmeister's image is recognized, with its data directory", async () => {
    const result = await checkService(
      'image: wurstmeister/zookeeper\nvolumes: [d:/opt/zookeeper-3.4.13/data]',
    );
    expect(result).toMatchObject({ checked: true, findings: [] });
  });

  it('the advice for a healthcheck that cannot pass makes it wait for a quorum', async () => {
    const { findings } = await checkService('image: zookeeper:3.9\nhealthcheck: {test: curl localhost:8080}');
    expect(findings.find(({ code }) => code === 'ZK-MANIFEST-026')?.remedy).toContain('ZK_READINESS=serving');
  });

  it.each([
    ['environment: {ZOO_TICK_TIME: 2500}', '2500', undefined],
    ['environment: [ZOO_TICK_TIME=2500, "ZOO_INIT_LIMIT=${A:-${B:-4}}"]', '2500', '4'],
    ['environment: ["ZOO_TICK_TIME=$TICK"]', '2600', undefined],
    ['env_file: zk.env', '2500', '7'],
    ['env_file: [zk.env, {path: more.env}]\nenvironment: {ZK_TICK_TIME: 3000}', '3000', '8'],
    ['x: &x {ZOO_TICK_TIME: 2900}\nenvironment: {<<: *x, ZOO_INIT_LIMIT: 5}', '2900', '5'],
    ['volumes: ["./zoo.cfg:/conf/zoo.cfg:ro", "d:/data"]', '2700', undefined],
  ])(
    'the settings of a service are read from its environment, its env files or a mounted zoo.cfg (case: %j)',
    async (lines, tick, init) => {
      const result = await checkService(`image: zookeeper:3.9\nhostname: zk\n${lines}`);
      const [tickTime, initLimit] = getSettings(result, 'ZK_TICK_TIME', 'ZK_INIT_LIMIT');
      expect([tickTime, init && initLimit]).toEqual([tick, init]);
      expect(listCodes(result)).not.toContain('ZK-MANIFEST-018');
    },
  );

  it.each(['file: ./zoo.cfg', 'content: tickTime=2700'])(
    'a zoo.cfg that is mounted through the top-level `configs` section is read (case: %s)',
    async (source) => {
      const [result] = await checkCompose(
        `services: {zk: {image: zookeeper, hostname: zk, configs: [{source: c, target: /conf/zoo.cfg}]}}\nconfigs: {c: {${source}}}`,
      );
      expect(getSettings(result as CheckResult, 'ZK_TICK_TIME')).toEqual(['2700']);
    },
  );

  it('a service that is configured as a standalone server but has three replicas is an error', async () => {
    const lines = 'image: zookeeper\nenvironment: [ZOO_MY_ID=1]\ndeploy: {replicas: 3}';
    expect(listCodes(await checkService(lines))).toContain('ZK-MANIFEST-015');
  });

  it('the result notes that it may be incomplete if a Compose override file or an included file could change the service', async () => {
    const codes = async (name: string) => listCodes(await checkService('image: zookeeper:3.9', name));
    expect(await codes('zookeeper.yml')).not.toContain('ZK-MANIFEST-018');
    expect(await codes('compose.yaml')).toContain('ZK-MANIFEST-018');
    const [including] = await checkCompose('include: [more.yml]\nservices: {zk: {image: zookeeper}}');
    expect(listCodes(including as CheckResult)).toContain('ZK-MANIFEST-018');
  });

  it.each([
    'environment: [ZOO_MY_ID]',
    "environment: {ZOO_TICK_TIME: '${NOWHERE}'}",
    'hostname: "zoo{{.Task.Slot}}"\nenvironment: ["ZOO_MY_ID={{.Task.Slot}}", "ZOO_SERVERS=server.1=zoo1:1:2 server.2=zoo2:1:2"]',
    'env_file: missing.env',
    'extends: {file: base.yml, service: base}',
    'volumes: ["./elsewhere.cfg:/conf/zoo.cfg"]',
    "volumes: ['${HOME}/zoo:/conf']",
    'command: [bash, -c, "echo server.1=a > /conf/zoo.cfg && zkServer.sh start-foreground"]',
    'command: zkServer.sh start-foreground /etc/zk/zoo.cfg\nvolumes: [config:/etc/zk]',
    'command: zkServer.sh start-foreground $$CONFIG',
  ])(
    'a setting that cannot be determined from the Compose file is reported as unknown, not as an error (case: %s)',
    async (lines) => {
      const result = await checkService(`image: zookeeper:3.9\n${lines}`);
      expect(listCodes(result)).toContain('ZK-MANIFEST-018');
      expect(result.findings.filter(({ severity }) => severity === 'error')).toEqual([]);
    },
  );

  it.each([
    ['zkServer.sh start-foreground /etc/zk/my.cfg', '2700', []],
    ['/opt/zookeeper/bin/zkServer.sh --config /etc/zk start-foreground my.cfg', '2700', []],
    // /conf/zoo.cfg is not mounted, but that is no error: the official image generates the file from its variables.
    ['zkServer.sh start-foreground /conf/zoo.cfg', '2000', []],
    ['zkServer.sh start /etc/zk/my.cfg', '2700', ['ZK-MANIFEST-042']],
    ['zkServer.sh start-foreground /etc/zk/mistyped.cfg', undefined, ['ZK-DIALECT-010']],
  ])(
    'if the service passes a configuration file to zkServer.sh, the check reads that file (command: %s)',
    async (command, tick, errors) => {
      const volumes = '[./zoo.cfg:/etc/zk/my.cfg, d:/data, l:/datalog]';
      const result = await checkService(
        `image: zookeeper:3.9\nhostname: zk\nvolumes: ${volumes}\ncommand: ${command}`,
      );
      expect(getSettings(result, 'ZK_TICK_TIME')).toEqual([tick]);
      const errorFindings = result.findings.filter(({ severity }) => severity === 'error');
      expect(errorFindings.map(({ code }) => code)).toEqual(errors);
    },
  );

  it.each([
    ['d:/var/lib/zookeeper', []],
    ['d:/data, /var/lib/zookeeper', []],
    ["'${DATA}:/var/lib/zookeeper'", []],
    ['d:/var/lib/zk', ['ZK-MANIFEST-014']],
    ['d:/var/lib', ['ZK-MANIFEST-014']],
    ['d:/var/lib/zookeeper/data', []],
    ['d:/var/lib/zookeeper/log', ['ZK-MANIFEST-014']],
    ['/var/lib/zookeeper', ['ZK-MANIFEST-014']],
  ])(
    'the check warns of data loss unless persistent volumes cover the data and transaction log directories (volumes %s, expected codes %j)',
    async (volumes, codes) => {
      const result = await checkService(
        `image: zk-entrypoint\nenvironment: [ZK_REPLICAS=1]\nvolumes: [${volumes}]`,
      );
      expect(listCodes(result)).toEqual(codes);
    },
  );

  it('a service with Confluent’s ZOOKEEPER_* variables needs only a data volume, because the transaction logs are stored on it too', async () => {
    const result = await checkService(
      'image: zk-entrypoint\nenvironment: [ZOOKEEPER_CLIENT_PORT=2181]\nvolumes: [d:/var/lib/zookeeper/data]',
    );
    expect(result).toMatchObject({ checked: true, findings: [] });
  });

  it.each([
    ['', ['ZK-MANIFEST-014']],
    ['volumes_from: [data]', []],
    ['extends: common', ['ZK-MANIFEST-018']],
  ])('a service without volumes loses its data, unless it inherits them (%j)', async (line, codes) => {
    const result = await checkService(`image: zk-entrypoint\nenvironment: [ZK_REPLICAS=1]\n${line}`);
    expect(listCodes(result)).toEqual(codes);
  });

  it('a Compose file named compose.json is not also treated as an override file for itself', async () => {
    const result = await checkService(
      'image: zk-entrypoint\nenvironment: [ZK_REPLICAS=1]\nvolumes: [d:/var/lib/zk]',
      'compose.json',
    );
    expect(listCodes(result)).toEqual(['ZK-MANIFEST-014']);
  });

  it('services are found at the top level of a file in the Compose version 1 format', async () => {
    const [service] = await checkCompose('zk: { image: zookeeper }\nweb: { build: . }');
    expect(service?.title).toBe('service/zk');
  });

  it('an invalid setting in one service causes an error only for that service', async () => {
    const service = (more: string) =>
      `{image: zk-entrypoint, volumes: ['d:/var/lib/zookeeper'], environment: {ZK_REPLICAS: 1, ${more}}}`;
    const [valid, invalid] = await checkCompose(
      `services: {a: ${service('')}, b: ${service('ZK_TICK_TIME: x')}, web: {image: nginx}}`,
    );
    expect([valid, invalid].map((each) => listCodes(each as CheckResult))).toEqual([[], ['ZK-SETTING-001']]);
  });

  it.each([
    'image: ${ZK_IMAGE:-zookeeper:3.9}',
    'image: registry.local/library/zookeeper:3.8',
    'image: zookeeper\ncommand: [bash, -c, ./start.sh]',
  ])(
    'a service that runs a supported ZooKeeper image is recognized as a server (case: %j)',
    async (lines) => {
      expect((await checkService(lines)).ours).toBe(true);
    },
  );

  it.each([
    'image: zk-entrypoint\ncommand: sleep infinity',
    'image: zookeeper:3.9\ncommand: zkCli.sh -server zoo1',
    'image: pravega/zookeeper',
    'build: ./zookeeper',
  ])(
    'a service with an unsupported image or a non-server command is not treated as a ZooKeeper server (case: %j)',
    async (lines) => {
      expect((await checkService(lines)).ours).toBe(false);
    },
  );

  it.each([
    'image: zookeeper:3.9',
    // Confluent's image declares anonymous volumes in subdirectories of /var/lib/zookeeper. The data goes to those
    // volumes, and not to the volume that is mounted here.
    'image: confluentinc/cp-zookeeper\nvolumes: ["d:/var/lib/zookeeper"]',
  ])(
    'data on an anonymous volume causes a warning, because it would be left behind when the image is replaced (case: %j)',
    async (lines) => {
      expect(listCodes(await checkService(lines)).includes('ZK-MANIFEST-033')).toBe(true);
    },
  );

  it.each([
    'image: zookeeper:3.9\nvolumes: ["d:/data", "l:/datalog"]',
    'image: bitnami/zookeeper\nvolumes: ["d:/bitnami"]',
    'image: bitnami/zookeeper\nvolumes: ["d:/zk:/bitnami"]',
    'image: confluentinc/cp-zookeeper\nvolumes: ["d:/var/lib/zookeeper/data", "l:/var/lib/zookeeper/log"]',
  ])(
    'there is no warning about anonymous volumes if the data directories are mounted explicitly (case: %j)',
    async (lines) => {
      expect(listCodes(await checkService(lines)).includes('ZK-MANIFEST-033')).toBe(false);
    },
  );
});
