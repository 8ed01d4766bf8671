/*
 * The required members of the storage ports. An incomplete storage is refused where it enters, also in plain JavaScript,
 * and not when a message first needs the missing member. The compiler keeps these lists equal to the interfaces.
 */
import type { InboxStore, MessageStore } from '@litebus/core'
import type {
  ControlLog,
  InstanceRegistry,
  OperationsStore,
  SubscriptionStore,
  TimerStore,
} from '@litebus/core/adapter'

/** Has `true` for each required method or value of a port, and the same kind of list for each port within it. */
type Members<TPort> = {
  readonly [Name in keyof TPort as undefined extends TPort[Name] ? never : Name]: TPort[Name] extends
    string | ((...values: never[]) => unknown)
    ? true
    : Members<TPort[Name]>
}

/** The members of an outbox, and those that an inbox shares with it. */
export const messageStoreMembers: Members<MessageStore> = {
  axis: true,
  append: true,
  appendWhenReady: true,
  ownsTransaction: true,
  lease: true,
  leaseFeatures: {},
  renew: true,
  checkLeases: true,
  settle: true,
  release: true,
  forward: true,
  countRefundedRuns: true,
  completeInTransaction: true,
  completeBatchInTransaction: true,
  completeIn: true,
  waitForWork: true,
  isWorkSignalDegraded: true,
  get: true,
  query: true,
  deadLetters: { count: true, read: true },
  requeue: true,
  purge: true,
  statusCounts: true,
  queueStatistics: true,
  runRetention: true,
  runGroupRetention: true,
  chores: { run: true },
  schemaInfo: true,
  probe: true,
  recordedBy: true,
  explainError: true,
}

/** The members of an inbox. */
export const inboxStoreMembers: Members<InboxStore> = {
  ...messageStoreMembers,
  startTimers: true,
  forgetTimerCalls: true,
  jobs: { read: true, findByKey: true, hasKey: true, list: true, setProgress: true, cancel: true },
  output: { append: true, read: true, summarize: true, countChildren: true },
  limits: {
    hold: true,
    read: true,
    take: true,
    wake: true,
    findWaiting: true,
    drop: true,
    holdOf: true,
    endHolds: true,
    ticketOf: true,
    countTickets: true,
  },
  steps: {
    read: true,
    save: true,
    saveInTransaction: true,
    isLost: true,
    setCurrent: true,
    wake: true,
    workflows: {
      signal: true,
      readSignals: true,
      closeSignals: true,
      hasSender: true,
      hasBacklog: true,
      watchChildren: true,
      measureChildren: true,
      cancelChildren: true,
      keepFailures: true,
      wake: true,
      lifetime: {
        open: true,
        peek: true,
        readAccepted: true,
        readCancellations: true,
        endAsCancelled: true,
        releaseKey: true,
        saveRepairedPath: true,
      },
    },
  },
  sagas: {
    lock: true,
    save: true,
    remove: true,
    listUnkeyed: true,
    readPayloads: true,
    findPredecessor: true,
    hasSent: true,
    findKept: true,
    read: true,
    list: true,
    listStuck: true,
    jobIdsOf: true,
    prune: true,
  },
  rerunCopies: { read: true, setWithheld: true },
}

/** The ports of a storage. */
export const storageMembers: Members<{
  inbox: InboxStore
  outbox: MessageStore
  timers: TimerStore
  subscriptions: SubscriptionStore
  instances: InstanceRegistry
  control: ControlLog
  operations: OperationsStore
}> = {
  inbox: inboxStoreMembers,
  outbox: messageStoreMembers,
  timers: {
    set: true,
    setWhenReady: true,
    trigger: true,
    merge: true,
    cancel: true,
    state: true,
    fire: true,
    hasKey: true,
    countPending: true,
    findUnstarted: true,
    isUnderWay: true,
    prune: true,
    advance: true,
  },
  subscriptions: {
    list: true,
    read: true,
    add: true,
    remove: true,
    streams: { list: true, set: true, add: true },
  },
  instances: { announce: true, withdraw: true },
  control: {
    desiredState: true,
    setDesiredState: true,
    record: true,
    pauses: true,
    history: true,
    pausedContracts: true,
    desiredLimits: true,
    limits: { record: true, current: true, history: true },
  },
  operations: {
    find: true,
    waitsFor: true,
    blockedKeys: true,
    backlogs: true,
    activity: true,
    oldestPayloadAgeMs: true,
    claims: { claim: true, release: true, effectsOf: true },
    instances: true,
    timers: true,
    reruns: { examine: true, countExpired: true, countSent: true, countOvertakenCopies: true, queue: true },
    families: {
      read: true,
      parentsOf: true,
      select: true,
      reopenChildren: true,
      rewind: true,
      replaceValue: true,
    },
    replays: { survey: true, begin: true, advance: true, blockerOf: true, list: true },
    work: {
      browse: true,
      scanPayloads: true,
      count: true,
      countRetryingSteps: true,
      signal: true,
      loads: true,
      heldKeys: true,
      attempted: true,
      stepLoads: true,
      front: true,
      behindWorkflows: true,
      firedTimers: true,
      preview: true,
      changeMessages: true,
      changeService: true,
      countErasable: true,
      trailOf: true,
      sagasChangedBy: true,
      erase: true,
      actions: true,
      wholeActions: true,
      effectsOf: true,
      changedBy: true,
      keyUses: true,
      versionUses: true,
      originalBody: true,
      record: true,
      history: true,
      throughput: true,
      timings: true,
      pastFailures: true,
    },
  },
}
