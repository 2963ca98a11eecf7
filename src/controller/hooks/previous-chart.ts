/** The hooks of the chart of ca9f6d28, which run this image after an upgrade that changes only `image.tag`. */
import { getName } from '../../operations/cluster/resources.ts';
import type { Session } from '../../operations/session.ts';
import { loadRelease } from '../../operations/upgrade-status/release.ts';
import { checkAuthorities } from '../checks/authorities.ts';
import { GENERATED_USER } from '../checks/password.ts';
import { retryPassingErrors } from '../passing-errors.ts';
import { explainRefusedRollback, type HookSession, refuseIfAny } from './compare.ts';
import { checkRemovedClaims, checkSize, RETRY_OPTIONS, type Sizes } from './size.ts';

type Variables = Readonly<Record<string, string | undefined>>;

export async function checkPreviousUpgrade(
  session: HookSession,
  name: string,
  sizes: Sizes,
  { UPGRADE_PROTECTIONS: kept, UPGRADE_QUORUM_SECRET: secret }: Variables,
  newPassword: string,
): Promise<void> {
  const list = () => session.cluster.get(['statefulsets', 'pods']);
  const { statefulsets, pods } = await retryPassingErrors(session, name, list, RETRY_OPTIONS);
  const voters = statefulsets.find((set) => getName(set) === name);
  const recorded = voters?.metadata.annotations['zk-entrypoint/protections']?.split(', ') ?? [];
  const dropped = kept ? recorded.filter((protection) => !kept.split(', ').includes(protection)) : [];
  refuseIfAny(
    dropped.map((protection) => `they remove ${protection}, which needs allowSecurityDowngrade=true`),
  );
  await checkSize(session, name, sizes);
  const pattern = new RegExp(`^${RegExp.escape(name)}(-observer)?(-\\d+)?$`);
  if (secret && ![...statefulsets, ...pods].some((each) => pattern.test(getName(each))))
    await session.cluster.createSecret(secret, { user: GENERATED_USER, password: newPassword });
}

export async function checkPreviousRollback(
  session: Session,
  name: string,
  sizes: Sizes,
  { UPGRADE_CA_STEPS: caSteps = '', UPGRADE_RELEASE: helmRelease = '' }: Variables,
): Promise<void> {
  const check = async () => {
    const release = await retryPassingErrors(session, name, () => loadRelease(session, name), RETRY_OPTIONS);
    const running = release && { ...release, name, pods: release.ensemble.pods, templates: [] };
    // That chart's Job may not read Secrets, so a replaced CA counts as deleted.
    refuseIfAny(
      checkAuthorities({ name, caSteps, valuePrefix: '' }, { running, secrets: [], configmaps: [] }),
    );
    await checkRemovedClaims(session, name, sizes);
  };
  await check().catch(explainRefusedRollback(session, helmRelease));
}
