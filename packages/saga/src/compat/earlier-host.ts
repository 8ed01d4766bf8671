import type { SagaHost, SagaStore } from '@litebus/core/adapter'

/** A host with a fallback for each member that an earlier bus lacks. */
export interface CompleteHost extends Omit<SagaHost, 'findUnkeyed' | 'keyOfRow'> {
  readonly findUnkeyed: NonNullable<SagaHost['findUnkeyed']>
  readonly keyOfRow: NonNullable<SagaHost['keyOfRow']>
  readonly findPredecessor: NonNullable<SagaStore['findPredecessor']>
  readonly hasSent: NonNullable<SagaStore['hasSent']>
}

/** Completes the host of a saga. */
export function completeHost(host: SagaHost): CompleteHost {
  const sagas = (): SagaStore => host.inbox().sagas
  return {
    findUnkeyed: (_, messageId, transaction) => sagas().findUnkeyed(messageId, transaction),
    keyOfRow: () => Promise.resolve(undefined),
    ...host,
    findPredecessor: async (...given) => sagas().findPredecessor?.(...given),
    hasSent: async (...given) => sagas().hasSent?.(...given) ?? true,
  }
}
