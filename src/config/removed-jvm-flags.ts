/** The names of the product options that Java 21 accepts and Java 25 rejects. */
const REMOVED_OPTIONS = new Set([
  'AdaptiveSizePolicyCollectionCostMargin',
  'BaseFootPrintEstimate',
  'DoReserveCopyInSuperWord',
  'DontYieldALot',
  'G1ConcRSHotCardLimit',
  'G1ConcRSLogCacheSize',
  'G1ConcRefinementGreenZone',
  'G1ConcRefinementRedZone',
  'G1ConcRefinementServiceIntervalMillis',
  'G1ConcRefinementThresholdStep',
  'G1ConcRefinementYellowZone',
  'G1UseAdaptiveConcRefinement',
  'G1UsePreventiveGC',
  'GCLockerEdenExpansionPercent',
  'HeapFirstMaximumCompactionCount',
  'InitialRAMFraction',
  'MaxGCMinorPauseMillis',
  'MaxRAMFraction',
  'MinRAMFraction',
  'NUMAPageScanRate',
  'OldSize',
  'ParallelOldDeadWoodLimiterMean',
  'ParallelOldDeadWoodLimiterStdDev',
  'PreserveAllAnnotations',
  'ProcessDistributionStride',
  'RTMRetryCount',
  'RefDiscoveryPolicy',
  'RegisterFinalizersAtInit',
  'ScavengeBeforeFullGC',
  'TLABStats',
  'UseCounterDecay',
  'UseEmptySlotsInSupers',
  'UseHugeTLBFS',
  'UseNotificationThread',
  'UseRTMDeopt',
  'UseRTMLocking',
  'UseSHM',
]);

/**
 * Checks for a flag that Java has removed since version 21. Earlier images had that version, so such a flag must not keep
 * a member from starting.
 */
export function isRemovedJvmFlag(flag: string): boolean {
  const [, name = ''] = /^-XX:[+-]?(\w+)/.exec(flag) ?? [];
  return REMOVED_OPTIONS.has(name) || flag === '-Xfuture' || flag === '-Xnoagent';
}
