import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import {
  createBootstrapMarker,
  deleteBootstrapMarker,
  readBootstrapMarker,
} from '../../../../src/storage/io/bootstrap-marker.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

it('the marker of a bootstrap keeps its identity, but no copy has it, even in its old place', async () => {
  const [volume, copy] = [createTempDirectory(), createTempDirectory()];
  const marker = createBootstrapMarker(volume);
  expect(readBootstrapMarker(volume)).toEqual(expect.any(String));
  execFileSync('cp', ['-a', `${volume}/.`, copy]);
  expect(readBootstrapMarker(volume)).toBe(marker);
  expect(readBootstrapMarker(copy)).not.toBe(marker);
  await deleteBootstrapMarker(volume);
  expect(readBootstrapMarker(volume)).toBeUndefined();
  execFileSync('cp', ['-a', `${copy}/.`, volume]);
  expect(readBootstrapMarker(volume)).not.toBe(marker);
});
