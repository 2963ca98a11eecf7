/** What the templates do with `lookup`, for tools that render the chart without a cluster, such as Argo CD. */

import { getName } from '../../operations/cluster/resources.ts';
import type { Session } from '../../operations/session.ts';
import { CliError, ExitCode } from '../../util/exit-codes.ts';
import { retryPassingErrors } from '../passing-errors.ts';

const PROTECTIONS_ANNOTATION = 'zk-entrypoint/protections';
const RETRY_OPTIONS = { limitMs: 30_000 };

const readWorkloads = (session: Session, name: string) =>
  retryPassingErrors(session, name, () => session.cluster.get(['statefulsets', 'pods']), RETRY_OPTIONS);

/** Refuses a sync that removes a protection of the clients. `wanted` lists the new ones (chart/templates/_downgrade.tpl). */
export async function checkProtections(session: Session, name: string, wanted: string): Promise<void> {
  const voters = (await readWorkloads(session, name)).statefulsets.find((set) => getName(set) === name);
  const lost = (voters?.metadata.annotations[PROTECTIONS_ANNOTATION] ?? '')
    .split(', ')
    .filter((protection) => protection !== '' && !wanted.split(', ').includes(protection));
  if (lost.length > 0)
    throw new CliError(
      ExitCode.refused,
      `this upgrade would remove the following protection of the clients: ${lost.join(', ')}. Nothing was changed. Restore those values, or set allowSecurityDowngrade=true.`,
    );
}

/** Checks that no member runs or is about to, so that all get the password (chart/templates/_quorum-password.tpl). */
export async function isNewEnsemble(session: Session, name: string): Promise<boolean> {
  const { statefulsets, pods } = await readWorkloads(session, name);
  const pattern = new RegExp(`^${RegExp.escape(name)}(-observer)?(-\\d+)?$`);
  return ![...statefulsets, ...pods].some((each) => pattern.test(getName(each)));
}
