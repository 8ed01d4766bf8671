/* A storage of an earlier release or of a third party lacks optional parts and methods. This file has the fallback for each. */
import type {
  Axis,
  FamilyStore,
  JobRecord,
  OperationsStore,
  ReplayStore,
  RerunCopies,
  RerunStore,
  SagaStore,
  StepRecord,
  WorkflowStore,
  WorkStore,
} from '@litebus/core/adapter'
import type { OperationsStorage } from './storage.ts'

type WithFallback = 'wholeActions' | 'timings' | 'trailOf' | 'sagasChangedBy' | 'sampledColumns'

/** A work store with a fallback for each optional method that can have one. */
export interface CompleteWork extends Omit<WorkStore, WithFallback>, Required<Pick<WorkStore, WithFallback>> {
  /** Whether `trailOf` searches for follow-ups. If not, it finds no trail. */
  readonly tracesFollowUps: boolean
}

/** Completes a work store. Each call looks its method up on the given store. */
export function completeWork(work: WorkStore): CompleteWork {
  const members: Pick<CompleteWork, WithFallback | 'tracesFollowUps'> = {
    get tracesFollowUps() {
      return work.trailOf !== undefined
    },
    wholeActions: (range) => work.wholeActions?.(range) ?? work.actions(undefined, range),
    timings: async (...given) => work.timings?.(...given) ?? [],
    trailOf: async (...given) => work.trailOf?.(...given),
    sagasChangedBy: (ids) => work.sagasChangedBy?.(ids) ?? [],
    sampledColumns: async () => work.sampledColumns?.() ?? [],
  }
  return overriding(work, members) as CompleteWork
}

/** The reads of the optional parts of a storage. Each finds nothing if its part is absent. */
export interface OptionalReads extends Required<Pick<RerunStore, 'countSent' | 'countOvertakenCopies'>> {
  steps(axis: Axis, id: string): Promise<readonly StepRecord[]>
  job(axis: Axis, id: string): Promise<JobRecord | undefined>
  signals(
    axis: Axis,
    ...given: Parameters<WorkflowStore['readSignals']>
  ): ReturnType<WorkflowStore['readSignals']>
  readonly rerunTerms: RerunCopies['read']
  readonly sagas: SagaStore['list']
  readonly stuckSagas: Required<SagaStore>['listStuck']
  readonly jobIdsOfSaga: Required<SagaStore>['jobIdsOf']
  readonly families: FamilyStore['read']
  readonly replays: ReplayStore['list']
}

/** The optional reads of a storage and of its `operations`. */
export function optionalReads(storage: OperationsStorage, store: OperationsStore): OptionalReads {
  return {
    steps: async (axis, id) => (axis === 'inbox' ? storage.inbox.steps.read(id) : []),
    job: async (axis, id) => (axis === 'inbox' ? (await storage.inbox.jobs.read([id]))[0] : undefined),
    signals: async (axis, ...given) =>
      (axis === 'inbox' ? storage.inbox.steps.workflows?.readSignals(...given) : undefined) ?? [],
    rerunTerms: async (ids) => storage.inbox.rerunCopies?.read(ids) ?? new Map(),
    sagas: async (...given) => storage.inbox.sagas.list(...given),
    stuckSagas: async (...given) => storage.inbox.sagas.listStuck(...given),
    jobIdsOfSaga: async (...given) => storage.inbox.sagas.jobIdsOf(...given),
    families: async (ids) => store.families?.read(ids) ?? [],
    replays: async (...given) => store.replays?.list(...given) ?? [],
    countSent: async (ids) => store.reruns?.countSent?.(ids) ?? [],
    countOvertakenCopies: async (ids) => store.reruns?.countOvertakenCopies?.(ids) ?? 0,
  }
}

/** A view of an object with some other members. Unlike a copy, this works for an instance of a class. */
export function overriding<T extends object>(target: T, members: object): T {
  return new Proxy(members as T, {
    has: (_, name) => name in target,
    get(own, name) {
      const member: unknown = Reflect.get(Object.hasOwn(own, name) ? own : target, name)
      return typeof member === 'function' ? (member.bind(target) as unknown) : member
    },
  })
}
