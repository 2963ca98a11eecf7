import { expect, it } from 'vitest';
import { explainSpawnFailure } from '../../../../src/supervisor/diagnosis/spawn-failure.ts';

it.each([
  [127, 'ENOENT ENOTDIR'],
  [126, 'EACCES EPERM ENOEXEC EISDIR ELOOP ENAMETOOLONG ETXTBSY E2BIG UNKNOWN'],
  [70, 'EAGAIN ENOMEM EMFILE'],
])(
  'if java cannot be executed, the message names its path, and the system error determines the exit code (exit code %i for the errors %s)',
  (status, codes) => {
    for (const code of codes.split(' ')) {
      const { summary, explanation, remedy, ...reason } = explainSpawnFailure({
        path: '/opt/java/bin/java',
        code,
      });
      expect([code, reason.exitCode]).toEqual([code, status]);
      expect(`${summary} ${explanation} ${remedy}`).toMatch(new RegExp(`/opt/java/bin/java.*${code}.* \\S+`));
    }
  },
);
