import type { CommittedConfiguration } from './dynamic-config.ts';
import type { Ensemble } from './member.ts';

/** Which server list a member starts with. */
export type StartMode =
  /**
   * Bootstrap: the ensemble is new and has not committed a dynamic configuration yet. The member starts with the server
   * list from its settings, or as the only voter (`isAlone`) if it has the data of a standalone server.
   */
  | { readonly kind: 'bootstrap'; readonly isAlone?: true }
  /**
   * Resume: the member is in the dynamic configuration that the ensemble has committed, and starts with that
   * configuration.
   */
  | { readonly kind: 'resume'; readonly configuration: CommittedConfiguration }
  /**
   * Join: the member is not yet in the dynamic configuration that the ensemble has committed. It starts with a local
   * copy of that configuration, which lists it as an observer. It therefore cannot vote before the ensemble has
   * accepted it.
   */
  | { readonly kind: 'join'; readonly configuration: CommittedConfiguration }
  /**
   * The ensemble is migrating from a static server list to dynamic configuration. The member keeps the static list
   * until all members have switched.
   */
  | { readonly kind: 'static-list'; readonly ensemble: Ensemble };
