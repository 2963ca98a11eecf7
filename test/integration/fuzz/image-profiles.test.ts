import * as fc from 'fast-check';
import { describe, it } from 'vitest';
import { listOtherImageVariables } from '../../../src/config/compat/detect.ts';
import { mapValuesToSettings } from '../../../src/config/compat/map-to-settings.ts';
import {
  classifyForeignVariable,
  detectImageProfile,
  imageProfiles,
} from '../../../src/config/compat/select-profile.ts';
import { translateImageConfig } from '../../../src/config/compat/translate.ts';
import { readSettings } from '../../../src/config/settings/read.ts';
import { settingEntries } from '../../../src/config/settings/table.ts';
import { assertInvariant, fuzz, RUNS } from './harness.ts';
import { textLike } from './inputs.ts';

const serverLists = [
  'zoo1:2888:3888,zoo2:2888:3888:observer',
  'zk-0.zk:2888:3888::10 zk-1.zk:2888:3888::11',
  'server.1=zoo1:2888:3888;2181 server.2=0.0.0.0:2888:3888:observer;0.0.0.0:2182',
  '[fd00::1]:2888:3888::0;[::]:2888:3888::3',
];
const tokens = [
  'server.',
  '=',
  ':',
  '::',
  ';',
  ',',
  ' ',
  '1',
  '0.0.0.0',
  'observer',
  '\n',
  '\\',
  'tickTime',
  'yes',
  '[',
  ']',
];
const files = new Map<string, { ok: true; text: string }>();

describe('random environment variables of other ZooKeeper images', () => {
  const names = imageProfiles.flatMap(({ rules: table }) => Object.keys(table));
  const name = fc.oneof(
    fc.constantFrom(...names, ...names.map((known) => `${known}_FILE`)),
    fc.string().map((text) => `ZOO_CFG_${text}`),
    fc.string().map((text) => `ZOO_${text}`),
    fc.constantFrom(...settingEntries.map(([, { variable }]) => variable)),
  );
  const inputs = fc.dictionary(name, textLike(serverLists, tokens), { maxKeys: 8 });

  it('converting the variables to ZK_* settings never throws, and every resulting error or warning states a problem and a fix', async () => {
    const read = (variables: Readonly<Record<string, string>>) => {
      const foreignVariables = listOtherImageVariables(variables);
      const readText = () => ({ ok: true, text: '1' }) as const;
      const { values, findings } = translateImageConfig({
        foreignVariables,
        variables,
        readText,
        inspector: {},
      });
      const detectedProfile = detectImageProfile(
        foreignVariables.map(([name, value]) => classifyForeignVariable(name, value)),
      );
      const isMixed = detectedProfile.conflictingVariables.length > 1;
      // Mixing the variables of two other ZooKeeper images is normally an error (ZK-DIALECT-001). If ZK_REPLICAS or
      // ZK_ENSEMBLE is set, the mix is reported as ZK-DIALECT-002 instead, unless it may restrict access.
      const hasNativeServerList = ['ZK_REPLICAS', 'ZK_ENSEMBLE', 'ZK_REPLICAS_FILE', 'ZK_ENSEMBLE_FILE'].some(
        (variable) => variables[variable]?.trim(),
      );
      const codes = findings.map(({ code }) => code);
      const isRefused = codes.includes('ZK-DIALECT-001');
      const mayRestrictAccess = foreignVariables.some(([name]) =>
        /AUTH|TLS|SSL|SECURE|^ZOO_CFG_/i.test(name),
      );
      if (!isMixed || !hasNativeServerList) assertInvariant(isRefused === isMixed, codes);
      else assertInvariant(isRefused ? mayRestrictAccess : codes.includes('ZK-DIALECT-002'), codes);
      const settings = readSettings({ variables, files, foreign: mapValuesToSettings(values) });
      assertInvariant(Object.keys(settings.settings).length === settingEntries.length);
      for (const { problem, remedy } of [...findings, ...settings.findings])
        assertInvariant(problem !== '' && remedy !== '', problem);
    };
    await fuzz({ inputs, read, runs: Math.ceil(RUNS / 2) });
  });
});
