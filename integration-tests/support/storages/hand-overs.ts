/* Shows which rows a PostgreSQL storage has claimed after a commit of the application, without a notification. */
import type { BusStorage } from '@litebus/bus'
import type { MessageStore } from '@litebus/core'
import type { PostgresTransaction } from '@litebus/storage-postgres'

type Storage = BusStorage<PostgresTransaction>

/** Watches the storages of one test. */
export class HandOvers {
  /** Called when a claim begins, before its statement is sent. */
  onClaim: (() => void) | undefined
  readonly #unannounced = new Set<string>()
  readonly #claimed = new Set<string>()

  /** The ids of the rows that were handed over. */
  get ids(): ReadonlySet<string> {
    return this.#unannounced.intersection(this.#claimed)
  }

  /** Returns the storage to give to the bus. */
  watch(storage: Storage): Storage {
    return {
      ...storage,
      inbox: this.#watchStore(storage.inbox),
      outbox: this.#watchStore(storage.outbox),
      forService: (profile) => this.watch(storage.forService(profile)),
    }
  }

  /** To be called after a send. Returns the id of its row if the transaction is going to commit that without a notification. */
  async note(transaction: PostgresTransaction): Promise<string | undefined> {
    const { rows } = await transaction.query("select current_setting('litebus.claimed', true) as id")
    const id = rows[0]?.id
    if (typeof id !== 'string' || id === '') return undefined
    this.#unannounced.add(id)
    return id
  }

  #watchStore<TStore extends MessageStore<PostgresTransaction>>(store: TStore): TStore {
    const lease: TStore['lease'] = async (request) => {
      if (request.claim) this.onClaim?.()
      const batch = await store.lease(request)
      if (request.claim) for (const { lease } of batch.envelopes) this.#claimed.add(lease.id)
      return batch
    }
    return { ...store, lease }
  }
}
