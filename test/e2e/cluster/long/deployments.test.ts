import { expect, it } from 'vitest';
import {
  installBitnamiKind,
  installCurrentTutorial,
  installOfficialKind,
  installOldTutorial,
  installSwitchedToDynamic,
} from '../../../support/cluster/deployments.ts';
import { inspectCrashingMember, runEveryCommand } from '../../../support/cluster/every-command.ts';
import { useNamespace } from '../../../support/cluster/fixtures.ts';

const DEPLOYMENTS = [
  { name: "the tutorial's present manifest", install: installCurrentTutorial },
  { name: "the tutorial's first manifest", install: installOldTutorial },
  { name: 'a StatefulSet of the Bitnami kind', install: installBitnamiKind },
  { name: "a StatefulSet of the official image's kind", install: installOfficialKind },
  {
    name: 'an ensemble that has switched to dynamic membership',
    install: installSwitchedToDynamic,
    isDynamic: true,
  },
];

it.each(DEPLOYMENTS)('each command of the plugin works on $name, or says why not', async (deployment) => {
  const ensemble = await deployment.install(await useNamespace('deployment', { podSecurity: 'baseline' }));
  await runEveryCommand(ensemble, { isDynamic: 'isDynamic' in deployment });
  await inspectCrashingMember(ensemble);
});

it('fifty interrupted watches leave no process in any member', async () => {
  const namespace = await useNamespace('watches', { podSecurity: 'baseline' });
  await (await installCurrentTutorial(namespace)).waitUntilHealthy();
  const watches = [
    'timeout -s INT 3 kubectl zk status -w | cat',
    'timeout -s KILL 2 kubectl zk status -w -o json | cat',
    'kubectl zk status -w -o json | head -1',
    'kubectl zk status -w | grep -m1 voters',
    'kubectl zk top -w --interval 1s | head -1',
  ];
  for (let round = 0; round < 10; round += 1)
    for (const watch of watches) expect((await namespace.tryRun('sh', '-c', watch)).exitCode, watch).toBe(0);
  for (const pod of ['zk-0', 'zk-1', 'zk-2'])
    await expect
      .poll(() => namespace.exec(pod, 'ps', '-eo', 'args'), { timeout: 60_000, interval: 1_000 })
      .not.toMatch(/zk-entrypoint (status|top)/);
});
