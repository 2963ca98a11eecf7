import type { VolumeLock } from '../../storage/io/volume-lock.ts';
import type { ControlRequests } from '../control-requests.ts';
import type { HealthEndpoint } from '../health-endpoint.ts';
import type { Lifecycle } from '../lifecycle/lifecycle.ts';
import type { SupervisorScope } from '../scope.ts';
import type { BackgroundTasks } from '../tasks/background-tasks.ts';
import type { WaitReporter } from './waiting.ts';

/** The parts of the supervisor that the startup uses, and that outlive it. */
export interface StartupHost extends SupervisorScope {
  readonly waiting: WaitReporter;
  /** The startup acquires this lock, and the supervisor releases it when it exits. */
  readonly lock: VolumeLock;
  readonly requests: ControlRequests;
  readonly lifecycle: Pick<Lifecycle, 'stop' | 'phase' | 'jvm'>;
  readonly endpoint: Pick<
    HealthEndpoint,
    'open' | 'publishMember' | 'publishAccess' | 'releaseClientPort' | 'announcedStops'
  >;
  readonly tasks: Pick<BackgroundTasks, 'startFindingRechecks' | 'startTlsReload'>;
}
