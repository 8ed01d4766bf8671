import { ArgumentError } from '@litebus/core'
import { optionFaults } from '@litebus/core/adapter'
import { readSagaInstance, keyText } from '@litebus/core/internal'
import { type WriterOptions, cipherOf, decryptedSagas } from '@litebus/processing/internal'
import type { MessageBus } from '../../bus-types.ts'
import type { Feature } from '../../background/feature.ts'
import { retentionTask } from '../../background/tasks.ts'
import type { BusPlan } from '../../plan/plan.ts'
import { inboxWithSagaKeys } from './saga-keys.ts'

/** The sagas of one bus. Their steps are ordinary handlers, which `withSagas` has added to the options. */
interface Sagas<TTransaction> extends Feature<TTransaction> {
  /** The inbox for sends and for deliveries from the broker. */
  readonly inbox: WriterOptions<TTransaction>['store']
  readonly readSaga: MessageBus['readSaga']
}

/** Attaches the ordering keys of sagas, and the deletion of ended instances. */
export function createSagas<TTransaction>(plan: BusPlan<TTransaction>): Sagas<TTransaction> {
  const { sagas = [], sendOnly, encryption } = plan.options
  const { inbox } = plan.storage
  const { sagas: store } = inbox
  const decrypting = decryptedSagas(store, cipherOf(encryption))
  const tasks = sendOnly
    ? []
    : sagas.map(({ name, retentionMs }) =>
        retentionTask(
          { saga: name },
          () => retentionMs,
          (limit) => store.prune(name, { retentionMs, limit }),
        ),
      )
  return {
    async readSaga({ state }, key, options = {}) {
      const faults = optionFaults('', options, { shape: { tenantId: 'any?' } })
      if (faults.length > 0) throw new ArgumentError(`readSaga: ${faults.join('; ')}`)
      return readSagaInstance(decrypting, state, { key: keyText(key), tenantId: options.tenantId })
    },
    inbox: sagas.length === 0 ? inbox : inboxWithSagaKeys(plan),
    tasks,
  }
}
