import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { getJavaVersionOutput } from '../../../../src/platform/process/probe-java.ts';
import { createTempDirectory } from '../../../support/run-program.ts';

it('the trial run of java that validates the JVM flags does not inherit environment variables that may contain secrets', async () => {
  const directory = createTempDirectory();
  const [java, reportPath] = [join(directory, 'java'), join(directory, 'seen')];
  writeFileSync(java, `#!/bin/sh\n{ echo "$@"; env; } >${reportPath}\n`, { mode: 0o755 });
  vi.stubEnv('ZK_QUORUM_PASSWORD', 'planted-marker');
  vi.stubEnv('JAVA_TOOL_OPTIONS', '-Dplanted');
  await getJavaVersionOutput(java, ['-XX:+UseG1GC']);
  const text = readFileSync(reportPath, 'utf8');
  expect(text).toContain('-XX:+UseG1GC');
  expect(text).not.toContain('planted');
});
