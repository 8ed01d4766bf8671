import type {
  MessageSummary,
  PendingTimer,
  SagaFilter,
  SagaKey,
  SagaRecord,
  SagaStatus,
  WorkFilter,
  SagaStore,
} from '@litebus/core/adapter'
import { timerOfSaga } from '@litebus/core/internal'
import { decryptedSagas } from '@litebus/processing/internal'
import type { Context } from './options.ts'
import { readPage } from './pages.ts'
import { readRequest } from './arguments.ts'
import type { Page, PageRequest } from './types.ts'
import type { Given } from './selection/criteria.ts'

const shown = 20

/** Selects one instance of a saga. */
export interface SagaSelection {
  /** Name of the saga. */
  readonly saga: string
  /** The business key. */
  readonly key: string
  /** Its tenant. @defaultValue none */
  readonly tenant?: string | undefined
}

/** An instance, without its state. */
export interface SagaSummary extends SagaSelection {
  /** In a view of several partitions, the one that has it. */
  readonly partition?: string
  /** Where it stands. */
  readonly status: SagaStatus
  /** Whether a message for it is a dead letter, or it waits for reports that will not come. */
  readonly isStuck?: boolean
  /** Version of its state. */
  readonly version: number
  /** That of the message that started it. */
  readonly correlationId: string
  /** Jobs whose report it has not handled. */
  readonly pendingJobs: number
  /** Its last 20 steps with their inbox messages, oldest first. */
  readonly steps: readonly { readonly name: string; readonly messageId: string; readonly at: Date }[]
}

/** An instance with what it waits for. */
export interface SagaDetails extends SagaSummary {
  /** A timeout has no timer while its message is in the inbox, or if an operator has deleted it. */
  readonly timeouts: readonly { readonly name: string; readonly timer: PendingTimer | undefined }[]
  /** Up to 20 dead letters with its key and tenant, in any group of the inbox: its steps, and the commands that it has sent. */
  readonly deadLetters: readonly MessageSummary[]
  /** Up to 20 unfinished messages with its key and tenant, and up to 20 of its unfinished jobs. */
  readonly awaits: readonly MessageSummary[]
}

/** Selects saga instances. A field that is `undefined` is refused. */
export type SagaCriteria = Given<SagaFilter>

/** Reads the instances of sagas. */
export interface SagaOperations {
  /** Lists instances, oldest first. Without `key`, `encryptionKey` or `status`, the running ones. `stuck` selects by `isStuck`. */
  sagas(
    request?: SagaCriteria & PageRequest & { readonly stuck?: boolean | undefined },
  ): Promise<Page<SagaSummary>>
  /** Reads one instance. */
  saga(selection: SagaSelection): Promise<SagaDetails | undefined>
  /** Its serialized state, decrypted if its key is available. A user interface must require the permission for payloads. */
  sagaState(selection: SagaSelection): Promise<Uint8Array | undefined>
}

/** Creates the queries of sagas.  */
export function createSagaOperations({ storage: { inbox }, store, work, cipher }: Context): SagaOperations {
  const read = async (
    selection: SagaSelection,
    sagas: Pick<SagaStore, 'read'> = inbox.sagas,
  ): Promise<SagaRecord | undefined> => {
    const { saga, key, tenant: tenantId } = readRequest('saga', selection)
    return sagas.read({ saga, key, tenantId })
  }
  const timerOf = async (instance: SagaKey, name: string): Promise<PendingTimer | undefined> => {
    const { key, contractName, tenantId = '' } = timerOfSaga(instance, name)
    // Many tenants can have the same key.
    for (
      let page = await store.timers(key, { limit: 1000 });
      page.length > 0;
      page = await store.timers(key, { limit: 1000, after: page.at(-1)?.position })
    ) {
      const found = page.find(
        ({ item }) => item.contractName === contractName && (item.tenantId ?? '') === tenantId,
      )
      if (found !== undefined) return found.item
    }
    return undefined
  }
  const browse = async (filter: WorkFilter): Promise<MessageSummary[]> =>
    (await work.browse('inbox', filter, { limit: shown })).map(({ item }) => item.message)
  const messagesOf = async (
    record: SagaRecord,
  ): Promise<Pick<SagaDetails, 'isStuck' | 'deadLetters' | 'awaits'>> => {
    const { id, saga, key, tenantId: tenant = '' } = record
    const keyed = await browse({ tenant, orderingKey: key })
    const jobIds = await inbox.sagas.jobIdsOf(id, shown)
    const ids = jobIds.filter((jobId) => !keyed.some((message) => message.id === jobId))
    return {
      isStuck: (await inbox.sagas.listStuck({ saga, key, tenant }, { limit: 1 })).length === 1,
      deadLetters: await browse({ tenant, orderingKey: key, state: 'parked' }),
      awaits: ids.length === 0 ? keyed : [...keyed, ...(await browse({ ids }))],
    }
  }
  return {
    async sagas(request = {}) {
      const { limit, after, stuck = false, ...filter } = readRequest('sagas', request)
      const status =
        filter.status ?? ((filter.key ?? filter.encryptionKey) === undefined ? 'running' : undefined)
      const pageOf = (list: 'list' | 'listStuck', more = {}): Promise<Page<Omit<SagaRecord, 'body'>>> =>
        readPage(
          [(range) => inbox.sagas[list]({ ...filter, status, ...more }, range)],
          { limit, after },
          () => 0,
        )
      const page = await pageOf(stuck ? 'listStuck' : 'list')
      const ofStuck = stuck ? page : await pageOf('listStuck', { ids: page.items.map(({ id }) => id) })
      const stuckIds = new Set(ofStuck.items.map(({ id }) => id))
      return {
        ...page,
        items: page.items.map((one) => ({
          ...summaryOf(one),
          ...(stuckIds.has(one.id) && { isStuck: true }),
        })),
      }
    },
    async saga(selection) {
      const record = await read(selection)
      if (record === undefined) return undefined
      const names = record.status === 'aborted' ? [] : Object.keys(record.progress.timeouts)
      const timeouts = await Promise.all(
        names.map(async (name) => ({ name, timer: await timerOf(record, name) })),
      )
      return { ...summaryOf(record), timeouts, ...(await messagesOf(record)) }
    },
    async sagaState(selection) {
      const record = await read(selection, decryptedSagas(inbox.sagas, cipher)).catch(() => read(selection))
      return record?.status === 'waiting' ? undefined : record?.body
    },
  }
}

function summaryOf(record: Omit<SagaRecord, 'body'> & Pick<SagaSummary, 'partition'>): SagaSummary {
  const { saga, key, tenantId: tenant, status, version, correlationId, progress, partition } = record
  const steps = progress.steps.map(({ name, messageId, at }) => ({ name, messageId, at: new Date(at) }))
  return {
    saga,
    key,
    tenant,
    status,
    version,
    correlationId,
    pendingJobs: progress.pendingJobs,
    steps,
    ...(partition !== undefined && { partition }),
  }
}
