import type { NewMessage } from '@litebus/core/adapter'
import type { Claim } from './claim-statements.ts'

/** The part of `GroupClaims` that a writer uses. */
export interface Claimer {
  accepts(messages: readonly NewMessage[]): boolean
  ofWritten(messages: readonly NewMessage[]): Claim | undefined
  notify(): void
}

/** Finds the claimer of a group that this process polls. */
export type FindClaimer = (group: string | undefined) => Claimer | undefined

/** The messages that one transaction of the store writes without a notification, because its commit is to claim them. */
export class WrittenMessages {
  /** Undefined once a message of the group was declined: one poll then takes them all. */
  readonly #groups = new Map<Claimer, readonly NewMessage[] | undefined>()

  /** Adds all messages of one statement, or returns false. */
  add(messages: readonly NewMessage[], find: FindClaimer): boolean {
    const groups = [...Map.groupBy(messages, ({ group }) => find(group))]
    const accepted = groups.flatMap(([claimer, added]) => {
      const earlier = claimer && (this.#groups.has(claimer) ? this.#groups.get(claimer) : [])
      const all = earlier?.concat(added)
      return all !== undefined && claimer?.accepts(all) === true ? [[claimer, all] as const] : []
    })
    if (accepted.length < groups.length) {
      for (const [claimer] of groups)
        if (claimer && this.#groups.has(claimer)) this.#groups.set(claimer, undefined)
      return false
    }
    for (const [claimer, all] of accepted) this.#groups.set(claimer, all)
    return messages.length > 0
  }

  /** Starts the claims that are still possible. The commit has to follow at once. */
  claim(): readonly Claim[] {
    return [...this.#groups].flatMap(([claimer, messages]) => {
      const claim = messages && claimer.ofWritten(messages)
      if (claim !== undefined) this.#groups.delete(claimer)
      return claim ?? []
    })
  }

  /** Notifies the groups without a claim. Call it after any end of the transaction, since its user may have committed it. */
  end(): void {
    for (const claimer of this.#groups.keys()) claimer.notify()
    this.#groups.clear()
  }
}
