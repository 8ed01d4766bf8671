/* The store and the context that a workflow gets in a dry run. Neither can reach the real storage. */
import { InvalidOperationError, type HandlerContext, type MessageRecord } from '@litebus/core'
import type { OpenedJob, WorkflowLifetime } from '@litebus/core/adapter'
import { definedOptions, startExecution, type StepHost } from '@litebus/core/internal'
import type { RegisteredHandler, DecodedRow } from '@litebus/processing/internal'
import type { BusPlan } from '../../../plan/plan.ts'
import type { RunStore } from '../../../plan/storage.ts'
import { drySender } from './dry-writes.ts'

/** A job that is about to be checked, with its payload decoded and its values decrypted. */
export interface CheckedJob<TTransaction> {
  readonly record: MessageRecord
  readonly row: DecodedRow
  readonly job: OpenedJob
  readonly handler: RegisteredHandler<TTransaction>
}

/** Stands for each operation that a dry run must never reach. */
export function refuse(): never {
  throw new InvalidOperationError(
    'expected no access to the storage while a workflow is checked, found one; move that work into a step',
  )
}

const ignore = (): undefined => undefined

/** Creates a store that has only this job. */
export function snapshotOf<TTransaction>(job: OpenedJob): RunStore<TTransaction> {
  // A real store would record the payload as a new version of its schema has accepted it, and return that record.
  const open: WorkflowLifetime['open'] = (_, opening) =>
    Promise.resolve({ ...job, isWorkflow: true, accepted: opening?.accepted ?? job.accepted })
  return {
    setCurrent: () => Promise.resolve(),
    read: refuse,
    save: refuse,
    saveInTransaction: refuse,
    isLost: refuse,
    workflows: {
      lifetime: {
        open,
        saveRepairedPath: () => Promise.resolve('applied'),
        readCancellations: () => Promise.resolve(new Map()),
        endAsCancelled: refuse,
        releaseKey: refuse,
      },
      wake: () => Promise.resolve(),
      closeSignals: refuse,
      readSignals: refuse,
      hasSender: refuse,
      watchChildren: refuse,
      measureChildren: refuse,
      cancelChildren: refuse,
      keepFailures: refuse,
    },
  }
}

/** Creates a context with the same members as the one that a worker would pass in the job's next attempt. */
export function contextOf<TTransaction>(
  { options: { clock, sendMiddleware }, partition, groups }: BusPlan<TTransaction>,
  { record: { message, state, attempts }, row, handler }: CheckedJob<TTransaction>,
  signal: AbortSignal,
): HandlerContext<TTransaction> {
  const {
    id,
    originalId = id,
    contractName: name,
    contractVersion: version,
    headers = {},
    createdAt,
  } = message
  const { sourceId, tenantId, orderingKey, correlationId, causationId, trace } = message
  const { replayId, rerunId, rerunPosition } = message
  const context = {
    ...definedOptions<Partial<HandlerContext<TTransaction>> & { readonly partition?: string }>({
      ...{ sourceId, tenantId, orderingKey, correlationId, causationId, trace },
      ...{ replayId, rerunId, rerunPosition, partition },
    }),
    ...drySender<TTransaction>(sendMiddleware),
    messageId: originalId,
    handler: handler.name,
    sent: new Map<string, number>(),
    contract: { name, version },
    // A lease has already counted its attempt, and a redrive starts again from the first.
    attempt: state === 'leased' ? attempts : state === 'parked' ? 1 : attempts + 1,
    headers,
    createdAt,
    signal,
    stopping: signal,
    now: () => new Date(clock.now()),
    reportProgress: ignore,
    reportOutput: ignore,
    completeIn: refuse,
    // Only steps may use it, and a dry run executes none.
    jobOf: refuse,
  }
  const inherited = groups.find((group) => group.name === handler.group)?.options.finalErrors
  const finalErrors = { ...inherited, ...handler.finalErrors }
  const host: StepHost = {
    attempts: {
      timeoutMs: Infinity,
      finalErrors,
      decide: refuse,
      spareSlot: () => undefined,
      setTimed: ignore,
      restart: ignore,
    },
    acceptsSteps: true,
    hasBegun: true,
    payload: {
      contract: row.contract,
      message: row.message,
      encoded: { version, body: row.body ?? message.text ?? message.body },
    },
    waitAfter: refuse,
  }
  const lease = { id, sequence: '0', owner: '', generation: '0' }
  startExecution(context, { lease, message, key: row.key, stepHost: () => host })
  return context
}
