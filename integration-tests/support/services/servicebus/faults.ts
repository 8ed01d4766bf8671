/** Request counters of a server, for tests to check. */
export interface ServiceBusOperations {
  attaches: number
  /** Attaches to something that does not exist. */
  missing: number
  /** Sends, with a batch as one. */
  sends: number
  dispositions: number
  management: number
}

/** How a server misbehaves while it runs; every field may be changed at any time. */
export interface ServiceBusFaults {
  /** So many settlements are neither done nor answered. */
  loseDispositions: number
  /** So many settlements are done and not answered. */
  loseDispositionAnswers: number
  /** So many sends are refused as by a busy service. */
  throttleSends: number
  /** So many sends are stored and not answered. */
  loseSendAnswers: number
  /** Answers to settlements, sends and management come so much later. */
  answerDelayMs: number
  /** Requests to use up the credit of a link are answered so much later, as by a busy service. */
  drainDelayMs: number
  /** So many renewals of locks fail. */
  refuseRenewals: number
  /** The next peeks are refused with these conditions, one each. */
  readonly refusePeeks: string[]
  /** Links that are open now silently stop being served; new ones work. */
  stalledBefore: number
  /** Sends to these entities exceed their quota. */
  readonly fullEntities: Set<string>
  /**
   * Attaches to an entity of this name are refused, with this condition. A refusal is an attach that is followed at once
   * by a detach with the error (AMQP 1.0, part 2, section 2.6.3).
   */
  readonly refusedEntities: Map<string, string>
}

export function noFaults(): ServiceBusFaults {
  return {
    loseDispositions: 0,
    loseDispositionAnswers: 0,
    throttleSends: 0,
    loseSendAnswers: 0,
    answerDelayMs: 0,
    drainDelayMs: 0,
    refuseRenewals: 0,
    refusePeeks: [],
    stalledBefore: 0,
    fullEntities: new Set(),
    refusedEntities: new Map(),
  }
}

/** Uses up one of a number of faults. */
export function isNext(
  faults: ServiceBusFaults,
  name:
    'loseDispositions' | 'loseDispositionAnswers' | 'throttleSends' | 'loseSendAnswers' | 'refuseRenewals',
): boolean {
  if (faults[name] <= 0) return false
  faults[name] -= 1
  return true
}
