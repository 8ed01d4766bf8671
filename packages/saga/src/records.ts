import type { StoredMessage } from '@litebus/core'
import type { SagaKey, SagaRecord } from '@litebus/core/adapter'
import { uuidV7, replacedPrefix } from '@litebus/core/internal'
import { correlationOf } from './kept.ts'
import type { Definition } from './options.ts'

/** An ended instance as it is kept beside its successor. */
export function asReplaced(record: SagaRecord): SagaRecord {
  const { steps, originIds, startedVia, requests, pendingJobs } = record.progress
  return {
    ...record,
    key: replacedPrefix + record.key,
    progress: { steps, originIds, startedVia, requests, pendingJobs, timeouts: {} },
  }
}

/** A store knows a successor by its greater id, so that has to hold whatever the clocks say. */
export function idAfter(id: string): string {
  const createdAt = Number.parseInt(id.replace('-', '').slice(0, 12), 16)
  return uuidV7(Math.max(Date.now(), createdAt + 1))
}

/** The record of a key without an instance. */
export function blankOf(
  { saga, key, tenantId }: SagaKey,
  { state }: Definition,
  message: StoredMessage,
): SagaRecord {
  return {
    saga,
    key,
    tenantId,
    id: uuidV7(),
    status: 'waiting',
    correlationId: correlationOf(message),
    version: state.version,
    body: undefined,
    progress: { timeouts: {}, pendingJobs: 0, steps: [] },
  }
}

/** The message of a step from which a start follows. That may be the start itself, if other handlers get it too. */
export function viaOf({ sagaInstance, id, sourceId = id }: StoredMessage): string | undefined {
  return sagaInstance && (sagaInstance.via ?? sourceId)
}
