import { describe, expect, it } from 'vitest';
import { isAboutToStop, parseStatus, type Status } from '../../../src/quorum/status-schema.ts';

const WAITING = { for: 'this member waits', since: '2026-01-02T03:04:05.678Z', remedy: 'start zk-1' };
const member = {
  id: 2,
  instance: 'x',
  ensemble: null,
  domain: null,
  servers: ['1=zk-0:2888:3888'],
  voters: [1, 2, 3],
  volume: 'empty',
  known: [],
  waiting: true,
};

const parseWith = (overrides: object) =>
  parseStatus(
    JSON.stringify({ entrypoint: { waiting: WAITING }, zookeeper: { mode: null }, member, ...overrides }),
  );

describe('parsing the /status response of a peer', () => {
  it('the parser returns the status of the peer, why it is waiting, and whether it is stopping', () => {
    expect(parseWith({})).toMatchObject({
      zookeeper: { mode: undefined },
      member,
      entrypoint: { waiting: WAITING },
    });
    expect(isAboutToStop(parseWith({}) as Status)).toBe(false);
    expect(isAboutToStop(parseWith({ entrypoint: { state: 'stopping' } }) as Status)).toBe(true);
  });

  it.each<[string, unknown]>([
    ['null', null],
    ['a plain string', 'this member waits'],
    ['missing its remedy', { ...WAITING, remedy: undefined }],
    ['text with a terminal escape sequence', { ...WAITING, for: 'x\u001b[2J' }],
    ['text with a line break', { ...WAITING, remedy: 'x\nINFO all is well' }],
    ['too long', { ...WAITING, for: 'x'.repeat(4_000) }],
  ])(
    'the parser drops the peer’s explanation of why it is waiting if that explanation is malformed or unsafe to print (case: it is %s)',
    (_what, waiting) => {
      expect(parseWith({ entrypoint: { waiting } })?.entrypoint.waiting).toBeUndefined();
    },
  );

  it.each<[string, object]>([
    ['id', { id: 256 }],
    ['servers', { servers: 'zk-0' }],
    ['voters', { voters: [1, 2, 300] }],
    ['volume', { volume: 'full' }],
    ['known', { known: {} }],
    ['waiting', { waiting: 'no' }],
    ['instance', { instance: null }],
    ['committed', { committed: { version: 'x', servers: [] } }],
    ['committed', { committed: { version: '1', servers: 'x' } }],
    ['committed', { committed: 'x' }],
  ])(
    'the parser ignores the whole "member" object in the response if one of its fields is invalid (field: "%s")',
    (_field, overrides) => {
      expect(parseWith({ member: { ...member, ...overrides } })?.member).toBeUndefined();
    },
  );

  it.each(['', 'well', '[]', 'null', '{"status":"UP"}', '{"entrypoint":1}'])(
    'the parser rejects a response body that does not come from zk-entrypoint (body: %j)',
    (body) => {
      expect(parseStatus(body)).toBeUndefined();
    },
  );
});
