import { createContractRegistry } from '../contracts/contract-registry.ts'
import type { MessageContract } from '../contracts/message-contract.ts'
import { ArgumentError } from '../errors/errors.ts'
import { isStorableText } from '../messages/storable.ts'
import type { SagaKey, SagaStore } from '../../ports/features/saga-store.ts'

/** A started instance of a saga. */
export interface SagaInstance<TState> {
  /** `aborted`: an operator has ended it. */
  readonly status: 'running' | 'completed' | 'aborted'
  /** Its committed state, upcast and validated. */
  readonly state: TState
  /** The names of its pending timeouts. */
  readonly timeouts: readonly string[]
  /** The number of jobs whose report the instance has not handled yet. */
  readonly pendingJobs: number
}

/** Reads an instance from a store, and decodes its state. Returns undefined before its start, and once its state is deleted. */
export async function readSagaInstance<TState>(
  store: Pick<SagaStore<never>, 'read'>,
  contract: MessageContract<TState>,
  { key, tenantId }: Omit<SagaKey, 'saga'>,
): Promise<SagaInstance<TState> | undefined> {
  if (typeof key !== 'string')
    throw new ArgumentError(`expected the key of an instance as text, found ${typeof key}`)
  if (!isStorableText(key)) return undefined
  const record = await store.read({ saga: contract.name, key, tenantId })
  if (record?.body === undefined || record.status === 'waiting') return undefined
  const { status, version, body, progress } = record
  const { message } = await createContractRegistry([contract]).decode(contract.name, version, body)
  const timeouts = status === 'running' ? Object.keys(progress.timeouts) : []
  return { status, state: message as TState, timeouts, pendingJobs: progress.pendingJobs }
}
