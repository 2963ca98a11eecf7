/**
 * The flags that Java 8 or a later long-term release accepts, by the first such release that rejects them. The names
 * come from -XX:+PrintFlagsFinal on x86-64, plus common flags that it omits. Each was tried on the newer releases.
 */
const REMOVED_FLAGS = {
  11: `
    -Djava.endorsed.dirs -Djava.ext.dirs -Xincgc -Xnoincgc -Xoptimize -Xsqnopause -Xusealtsigs -d64
    AdaptiveSizePausePolicy AdjustConcurrency AutoGCSelectPauseMillis BackEdgeThreshold C1PatchInvokeDynamic
    CMSCompactWhenClearAllSoftRefs CMSDumpAtPromotionFailure CMSFullGCsBeforeCompaction CMSIncrementalDutyCycle
    CMSIncrementalDutyCycleMin CMSIncrementalMode CMSIncrementalOffset CMSIncrementalPacing
    CMSInitiatingPermOccupancyFraction CMSMarkStackSize CMSMarkStackSizeMax CMSParPromoteBlocksToClaim
    CMSPermGenPrecleaningEnabled CMSPermGenSweepingEnabled CMSPrintEdenSurvivorChunks CMSTriggerPermRatio
    ClearFPUAtPark CodeCacheMinimumFreeSpace CollectGen0First ConvertSleepToYield ConvertYieldToSleep
    DefaultThreadPriority EnableInvokeDynamic ExplicitGCInvokesConcurrentAndUnloadsClasses FenceInstruction
    G1LogLevel G1MarkStackSize G1PrintHeapRegions G1PrintRegionLivenessInfo G1SummarizeConcMark G1SummarizeRSetStats
    G1TraceConcRefinement G1TraceEagerReclaimHumongousObjects G1TraceStringSymbolTableScrubbing
    G1UseConcMarkReferenceProcessing GCLogFileSize JNIDetachReleasesMonitors LazyBootClassLoader LogJFR
    LoopLimitCheck MallocVerifyInterval MallocVerifyStart MaxPermHeapExpansion MaxTLERatio MinPermHeapExpansion
    NmethodSweepCheckInterval NmethodSweepFraction NumberOfGCLogFiles OverrideVMProperties ParallelCMSThreads
    ParallelGCRetainPLAB ParallelGCVerbose ParallelMarkingThreads PreInflateSpin PredictedLoadedClassCount
    PrintActiveCpus PrintAdaptiveSizePolicy PrintCMSInitiationStatistics PrintCMSStatistics
    PrintClassHistogramAfterFullGC PrintClassHistogramBeforeFullGC PrintContainerInfo PrintDTraceDOF PrintFLSCensus
    PrintFLSStatistics PrintGCApplicationConcurrentTime PrintGCApplicationStoppedTime PrintGCCause PrintGCDateStamps
    PrintGCID PrintGCTaskTimeStamps PrintGCTimeStamps PrintHeapAtGC PrintHeapAtGCExtended PrintJNIGCStalls
    PrintOldPLAB PrintOopAddress PrintPLAB PrintParallelOldGCPhaseTimes PrintPromotionFailure PrintReferenceGC
    PrintStringDeduplicationStatistics PrintTLAB PrintTenuringDistribution RangeLimitCheck ReadPrefetchInstr
    ReflectionWrapResolutionErrors SafepointPollOffset StarvationMonitorInterval ThreadSafetyMargin
    TraceBiasedLockingDateStamp TraceDynamicGCThreads TraceGCTaskThread TraceGen0Time TraceGen1Time
    TraceMetadataHumongousAllocation TraceParallelOldGCTasks UnlockCommercialFeatures UnrollLimitCheck
    Use486InstrsOnly UseAltSigs UseAutoGCSelectPolicy UseBoundThreads UseCGroupMemoryLimitForHeap
    UseCMSCollectionPassing UseCMSCompactAtFullCollection UseCompilerSafepoints UseFastAccessorMethods
    UseFastEmptyMethods UseGCLogFileRotation UseISM UseMPSS UseMemSetInBOT UseOldInlining UseParNewGC
    UseSplitVerifier UseStringCache UseSystemFloatModulo UseVMInterruptibleIO UseVectoredExceptions
    VerboseVerification VerifySilently WorkAroundNPTLTimedWaitHang`,
  17: `
    -Xconcgc -Xnoconcgc AOTLibrary AggressiveOpts AllowJNIEnvProxy AllowNonVirtualCalls AssumeMP BindCMSThreadToCPU
    BindGCTaskThreadsToCPUs BlockOffsetArrayUseUnallocatedBlock BranchOnRegister CMSAbortSemantics
    CMSAbortablePrecleanMinWorkPerIteration CMSAbortablePrecleanWaitMillis CMSBitMapYieldQuantum
    CMSBootstrapOccupancy CMSClassUnloadingEnabled CMSClassUnloadingMaxInterval CMSCleanOnEnter CMSConcMarkMultiple
    CMSConcurrentMTEnabled CMSCoordinatorYieldSleepCount CMSEdenChunksRecordAlways CMSExpAvgFactor
    CMSExtrapolateSweep CMSIncrementalSafetyFactor CMSIndexedFreeListReplenish CMSInitiatingOccupancyFraction
    CMSIsTooFullPercentage CMSLargeCoalSurplusPercent CMSLargeSplitSurplusPercent CMSLoopWarn
    CMSMaxAbortablePrecleanLoops CMSMaxAbortablePrecleanTime CMSOldPLABMax CMSOldPLABMin CMSOldPLABNumRefills
    CMSOldPLABReactivityFactor CMSOldPLABResizeQuicker CMSOldPLABToleranceFactor CMSPLABRecordAlways
    CMSParallelInitialMarkEnabled CMSParallelRemarkEnabled CMSParallelSurvivorRemarkEnabled CMSPrecleanDenominator
    CMSPrecleanIter CMSPrecleanNumerator CMSPrecleanRefLists1 CMSPrecleanRefLists2 CMSPrecleanSurvivors1
    CMSPrecleanSurvivors2 CMSPrecleanThreshold CMSPrecleaningEnabled CMSPrintChunksInDump CMSPrintObjectsInDump
    CMSRemarkVerifyVariant CMSReplenishIntermediate CMSRescanMultiple CMSSamplingGrain CMSScavengeBeforeRemark
    CMSScheduleRemarkEdenPenetration CMSScheduleRemarkEdenSizeThreshold CMSScheduleRemarkSamplingRatio
    CMSSmallCoalSurplusPercent CMSSmallSplitSurplusPercent CMSSplitIndexedFreeListBlocks CMSTriggerInterval
    CMSTriggerRatio CMSWaitDuration CMSWorkQueueDrainThreshold CMSYield CMSYieldSleepCount CMSYoungGenPerWorker
    CMS_FLSPadding CMS_FLSWeight CMS_SweepPadding CMS_SweepTimerThresholdMillis CMS_SweepWeight CPUForCMSThread
    CalculateClassFingerprint CheckEndorsedAndExtDirs CompactFields CompilationPolicyChoice
    CompilerThreadHintNoPreempt Debugging DeferPollingPageLoopCount DeferThrSuspendLoopCount DeoptimizeRandom
    EmitSync EnableThreadSMRExtraValidityChecks EnableTracing ErrorReportServer FLSAlwaysCoalesceLarge
    FLSCoalescePolicy FLSLargestBlockCoalesceProximity FLSVerifyAllHeapReferences FLSVerifyIndexTable FLSVerifyLists
    FailOverToOldVerifier FastTLABRefill FieldsAllocationStyle ForceDynamicNumberOfGCThreads ForceNUMA
    G1PretouchAuxiliaryMemory G1RSetScanBlockSize GCLockerInvokesConcurrent GCTaskTimeStampEntries
    IgnoreUnverifiableClassesDuringDump InitialBootClassLoaderMetaspaceSize InsertMemBarAfterArraycopy
    LIRFillDelaySlots MaxPermSize MethodProfileWidth MonitorBound MonitorInUseLists MustCallLoadClassInternal
    NativeMonitorFlags NativeMonitorSpinLimit NativeMonitorTimeout NeedsDeoptSuspend OldPLABWeight
    ParGCCardsPerStrideChunk ParGCDesiredObjsFromOverflowList ParGCStridesPerThread ParGCTrimOverflow
    ParGCUseLocalOverflow PermSize PrintAOT PrintCompressedOopsMode PrintJNIResolving PrintSafepointStatistics
    PrintSafepointStatisticsCount PrintSafepointStatisticsTimeout PrintSharedSpaces PrintVMQWaitTime
    ProfileIntervals ProfileIntervalsTicks ProfileVM ProfilerNumberOfCompiledMethods
    ProfilerNumberOfInterpretedMethods ProfilerNumberOfRuntimeStubNodes ProfilerNumberOfStubMethods
    ProfilerPrintByteCodeStatistics ProfilerRecordPC ResizeOldPLAB SafepointSpinBeforeYield SharedMiscCodeSize
    SharedMiscDataSize SharedReadOnlySize SharedReadWriteSize StringDeduplicationRehashALot SurvivorAlignmentInBytes
    SyncFlags SyncKnobs SyncVerbose ThreadLocalHandshakes Tier3AOTBackEdgeThreshold Tier3AOTCompileThreshold
    Tier3AOTInvocationThreshold Tier3AOTMinInvocationThreshold TraceBiasedLocking TraceClassLoading
    TraceClassLoadingPreorder TraceClassPaths TraceClassResolution TraceClassUnloading TraceExceptions
    TraceJVMTIObjectTagging TraceLoaderConstraints TraceMonitorInflation TraceNMethodInstalls TraceRedefineClasses
    TraceSafepointCleanupTime TransmitErrorReport UnlinkSymbolsALot UnsyncloadClass UseAOT UseAOTStrictLoading
    UseAdaptiveGCBoundary UseCMSBestFit UseCMSInitiatingOccupancyOnly UseConcMarkSweepGC
    UseCriticalCMSThreadPriority UseGCTaskAffinity UseImplicitStableValues UseLWPSynchronization
    UseLargePagesInMetaspace UseLegacyJNINameEscaping UseLockedTracing UseMembar UseOSErrorReporting
    UseParallelOldGC UseRDPCForConstantTableBase UseSemaphoreGCThreadsSynchronization VMThreadHintNoPreempt
    VerifyMergedCPBytecodes ZConcurrentJNIWeakGlobalHandles ZConcurrentStringTable ZConcurrentVMWeakHandles
    ZMarkStacksMax ZOptimizeLoadBarriers ZPath ZStallOnOutOfMemory ZStatisticsForceTrace ZSymbolTableUnloading
    ZUnmapBadViews ZWeakRoots`,
  21: `
    AliasLevel AlwaysLockClassLoader AssertOnSuspendWaitFailure BiasedLockingBulkRebiasThreshold
    BiasedLockingBulkRevokeThreshold BiasedLockingDecayTime BiasedLockingStartupDelay CriticalJNINatives
    DynamicallyResizeSystemDictionaries ExtendedDTraceProbes FilterSpuriousWakeups G1EagerReclaimHumongousObjects
    G1EagerReclaimHumongousObjectsWithStaleRefs G1RSetRegionEntries G1RSetSparseRegionEntries
    G1VerifyRSetsDuringFullGC GCParallelVerificationEnabled HotMethodDetectionLimit InlineFrequencyCount
    InlineNIOCheckIndex LogTouchedMethods MallocMaxTestWords MetaspaceGuardAllocations MetaspaceHandleDeallocations
    MinInliningThreshold PreferContainerQuotaForCPUCount PrefetchFieldsAhead PrintBiasedLockingStatistics
    PrintPreciseBiasedLockingStatistics PrintSharedDictionary PrintTouchedMethodsAtExit ShenandoahElasticTLAB
    ShenandoahLoopOptsAfterExpansion ShenandoahNMethodBarrier ShenandoahSelfFixing ShenandoahSuspendibleWorkers
    ShenandoahUnloadClassesFrequency StressCodeAging SuspendRetryCount SuspendRetryDelay TraceSuspendWaitFailures
    UseBiasedLocking UseCodeAging UseContainerCpuShares UseHeavyMonitors UseOptoBiasInlining`,
  25: `
    -Xfuture -Xnoagent -noasyncgc AdaptiveSizePolicyCollectionCostMargin ArrayAllocatorMallocLimit
    BaseFootPrintEstimate DefaultMaxRAMFraction DoReserveCopyInSuperWord DontYieldALot ExpandSubTypeCheckAtParseTime
    G1ConcRSHotCardLimit G1ConcRSLogCacheSize G1ConcRefinementGreenZone G1ConcRefinementRedZone
    G1ConcRefinementServiceIntervalMillis G1ConcRefinementThresholdStep G1ConcRefinementYellowZone
    G1UseAdaptiveConcRefinement G1UsePreventiveGC GCLockerEdenExpansionPercent GCLockerRetryAllocationCount
    HeapFirstMaximumCompactionCount InitialRAMFraction InlineCacheBufferSize MaxGCMinorPauseMillis MaxRAMFraction
    MinRAMFraction NUMAPageScanRate OldSize ParallelOldDeadWoodLimiterMean ParallelOldDeadWoodLimiterStdDev
    PostLoopMultiversioning PreserveAllAnnotations PrintMethodFlushingStatistics PrintPreciseRTMLockingStatistics
    ProcessDistributionStride RTMAbortRatio RTMAbortThreshold RTMLockingCalculationDelay RTMLockingThreshold
    RTMRetryCount RTMSpinLoopCount RTMTotalCountIncrRate RefDiscoveryPolicy RegisterFinalizersAtInit
    ScavengeBeforeFullGC ShenandoahHumongousThreshold ShenandoahIUBarrier TLABStats TimeLinearScan UseCounterDecay
    UseEmptySlotsInSupers UseHugeTLBFS UseNotificationThread UseRTMDeopt UseRTMForStackLocks UseRTMLocking
    UseRTMXendForLockBusy UseSHM UseVtableBasedCHA VerifyGCLevel VerifyObjectStartArray VerifyRememberedSets
    ZAsyncUnmappingLimit ZVerifyViews`,
};

const rejectingJavaByName = new Map(
  Object.entries(REMOVED_FLAGS).flatMap(([java, names]) =>
    names
      .trim()
      .split(/\s+/)
      .map((name) => [name, Number(java)] as const),
  ),
);

/** Checks whether an older Java accepted a flag that this version rejects. That is not known for an unknown version. */
export function isRemovedJvmFlag(flag: string, java = 0): boolean {
  const [name = ''] = flag.replace(/^-XX:[+-]?/, '').split('=', 1);
  return flag.startsWith('-') && java >= (rejectingJavaByName.get(name) ?? Number.POSITIVE_INFINITY);
}
