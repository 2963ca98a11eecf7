import { expect, it } from 'vitest';
import { mayWriteOversizedClose } from '../../../src/config/max-record-size.ts';
import { createMember } from '../supervisor/startup/member.ts';

it.each([
  ['without the extension', '3.9.6', {}, {}, true],
  ['with the extension', '3.9.6', {}, { jar: '/extension.jar' }, false],
  [
    'with closeSessionTxn turned off',
    '3.9.6',
    { ZK_EXTRA_CONFIG: 'closeSessionTxn.enabled=false' },
    {},
    false,
  ],
  ['before ZooKeeper 3.6', '3.4.13', {}, {}, false],
])(
  'the size of a session matters only if its close lists all paths (case: %s)',
  async (_case, version, variables, extension, matters) => {
    const { config } = await createMember(variables, version);
    expect(mayWriteOversizedClose({ ...config.input, extension })).toBe(matters);
  },
);
