import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

it('the shell plugin stays as users have saved it', () => {
  const script = readFileSync(new URL('../../../bin/kubectl-zk', import.meta.url));
  expect(createHash('sha256').update(script).digest('hex')).toBe(
    '9eea583b3f5ceccc315eee6a6d602ec0165a4366cdc01cda763648b0b7876834',
  );
});
