import { expect, it } from 'vitest';
import { portListType, sizeOrZeroType } from '../../../../../src/config/settings/types/numbers.ts';

it.each([
  ['0', 0],
  ['64m', 67_108_864],
  ['1Gi', 1_073_741_824],
  ['536870912', 536_870_912],
  ['x', undefined],
  ['-1', undefined],
  ['5%', undefined],
  ['64', undefined],
  ['512k', undefined],
])('a valid size is converted to bytes, and an invalid size is rejected (%s gives %s)', (text, value) => {
  expect(sizeOrZeroType.parse(text)).toMatchObject(value === undefined ? { ok: false } : { ok: true, value });
});

it.each([
  ['9141', [9141]],
  [' 9141,7000  7001 ', [9141, 7000, 7001]],
  ['metrics', undefined],
  ['9141,0,70000', undefined],
  ['9141,-1', undefined],
  ['9141,0x10', undefined],
  ['7000,9141,7000', [7000, 9141]],
])(
  'a valid port list is parsed without duplicates, and an invalid list is rejected (%s gives %j)',
  (text, value) => {
    expect(portListType.parse(text)).toMatchObject(value === undefined ? { ok: false } : { ok: true, value });
  },
);
