import { expect, it } from 'vitest';
import { listChanges } from '../../../src/storage/transactions.ts';
import { encodeOperation, int, type Operation, op } from '../../support/transactions.ts';

const DIGEST = Buffer.concat([int(2), int(123_456), int(-5)]);

it.each<[string, Operation, string[] | undefined]>([
  ['create', op.create('/a', 'xy'), ['create /a xy']],
  ['an ephemeral create', op.create('/a', '', true), ['create /a ephemeral']],
  ['setACL', op.setAcl('/a'), ['setACL /a']],
  ['multi', op.multi([op.setData('/a', 'x'), op.delete('/b')]), ['setData /a x', 'delete /b']],
  ['a failed multi', op.multi([op.create('/a'), op.error()]), []],
  ['closeSession', op.closeSession(['/a', '/b']), ['delete /a', 'delete /b']],
  ['closeSession without paths', op.closeSession(), []],
  ['createSession', op.createSession(), []],
  ['an unknown type', { type: 99, body: int(0) }, undefined],
])(
  'the changes of a transaction are listed, with and without a digest (case: %s)',
  (_, { type, body }, expected) => {
    for (const trailer of [Buffer.alloc(0), DIGEST]) {
      const bytes = encodeOperation({ type, body: Buffer.concat([body, trailer]) }, 1).subarray(12, -1);
      const changes = listChanges(bytes)?.map(
        ({ operation, pathStart, pathEnd, dataStart, dataBytes, isEphemeral }) => {
          const data = isEphemeral ? 'ephemeral' : bytes.subarray(dataStart, dataStart + dataBytes);
          return `${operation} ${bytes.subarray(pathStart, pathEnd)} ${data}`.trim();
        },
      );
      expect(changes).toEqual(expected);
    }
  },
);
