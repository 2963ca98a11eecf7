import * as fc from 'fast-check';
import { it } from 'vitest';
import { readSettings } from '../../../src/config/settings/read.ts';
import { settingEntries } from '../../../src/config/settings/table.ts';
import { summarizeMember } from '../../../src/health/ensemble/member-summary.ts';
import { readJks } from '../../../src/platform/tls/jks.ts';
import { parseDataDirListing } from '../../../src/storage/data-files.ts';
import { parseMountInfo } from '../../../src/util/mounts.ts';
import { listRecordedResponses, readRecordedResponse } from '../../unit/health/recorded-responses.ts';
import { createCommandResult } from '../../unit/health/route-input.ts';
import { fuzz, RUNS } from './harness.ts';
import { textLike } from './inputs.ts';

const MOUNT = '36 35 98:0 /mnt1 /mnt2 rw,noatime master:1 - ext3 /dev/root rw,errors=continue\n';
const member = { name: 'zk-0', id: 1, host: 'zk-0', port: 2181, votes: true, healthPort: 0 };
const names = settingEntries.flatMap(([, { variable }]) => [variable, `${variable}_FILE`]);
const variables = fc.dictionary(fc.oneof(fc.constantFrom(...names), fc.string()), fc.string(), {
  maxKeys: 8,
});
const keyStoreBytes = fc.uint8Array({ maxLength: 200, size: 'max' });

/** The results of these parsers are not checked. The test only requires that they do not throw, hang or leak memory. */
const parsers: readonly (readonly [name: string, run: () => Promise<void>])[] = [
  [
    '/proc/self/mountinfo',
    () =>
      fuzz({ inputs: textLike([MOUNT], [' ', '\n', '-', '/', 'rw', '\\040', '36']), read: parseMountInfo }),
  ],
  [
    'data file names',
    () => fuzz({ inputs: fc.array(fc.string()), read: (files) => parseDataDirListing('/data', files) }),
  ],
  [
    'environment variables',
    () =>
      fuzz({
        inputs: variables,
        read: (environment) => readSettings({ variables: environment, files: new Map() }),
        runs: RUNS / 2,
      }),
  ],
  [
    'four-letter command responses',
    async () => {
      const inputs = textLike(
        [...listRecordedResponses('mntr'), ...listRecordedResponses('srvr')].map(readRecordedResponse),
        ['Mode: ', 'zk_', '\t', '\n'],
      );
      await fuzz({
        inputs,
        read: (text) =>
          summarizeMember(
            member,
            { address: 'a', srvr: createCommandResult(text), mntr: createCommandResult(text) },
            3,
          ),
      });
    },
  ],
  [
    'a JKS key store',
    () =>
      fuzz({
        inputs: keyStoreBytes,
        read: (bytes) => readJks(Buffer.concat([Buffer.from('feedfeed00000002', 'hex'), bytes])),
      }),
  ],
];

it.each(parsers)(
  'each parser handles random input without throwing, hanging or leaking memory (input: %s)',
  (_, run) => run(),
);
