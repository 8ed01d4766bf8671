/**
 * Sends the settlements of one link in order, with only one kind of outcome in each turn of the event loop. The SDK's
 * protocol library (rhea 3.0.5, `write_dispositions`) merges two neighbouring deliveries of one turn into a single frame
 * with the outcome of the first: a message that is abandoned next to a completed one would be completed, and lost.
 */
export interface SettlementTurns<Message, Outcome> {
  /** Sends at once if this turn has no other outcome, otherwise in a later turn. Outcomes are compared by identity. */
  add(message: Message, outcome: Outcome): void
  /** Resolves when all queued settlements have been written. */
  written(): Promise<void>
}

/** Creates an empty settlement queue. */
export function createSettlementTurns<Message, Outcome extends object>(
  send: (message: Message, outcome: Outcome) => void,
): SettlementTurns<Message, Outcome> {
  const waiting: { readonly message: Message; readonly outcome: Outcome }[] = []
  const onWritten: (() => void)[] = []
  let ofThisTurn: Outcome | undefined

  const trySend = (message: Message, outcome: Outcome): boolean => {
    if (ofThisTurn === undefined) setImmediate(nextTurn)
    else if (ofThisTurn !== outcome) return false
    ofThisTurn = outcome
    send(message, outcome)
    return true
  }
  const nextTurn = (): void => {
    ofThisTurn = undefined
    if (waiting.length === 0) for (const resolve of onWritten.splice(0)) resolve()
    while (waiting[0] !== undefined && trySend(waiting[0].message, waiting[0].outcome)) waiting.shift()
  }
  return {
    add(message, outcome) {
      if (waiting.length > 0 || !trySend(message, outcome)) waiting.push({ message, outcome })
    },
    written: () =>
      new Promise((resolve) => {
        if (ofThisTurn === undefined) resolve()
        else onWritten.push(resolve)
      }),
  }
}
