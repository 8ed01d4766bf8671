import { idOfDelivery, type Failure, type Transport } from '@litebus/core'
import { sleep, type PublishOutcome, type SettlementResult } from '@litebus/core/adapter'
import { uuidV7, sourceInService } from '@litebus/core/internal'
import { answerMs, redriveCopy } from '@litebus/delivery/internal'
import type { ResolvedOptions } from './broker-options.ts'
import { isItselfFor, targetOf } from './broker-targets.ts'
import type { DeadLetter } from './dead-letter.ts'
import { countFitting, HeldLetters } from './held-letters.ts'
import { statesOf } from './inbox-outcomes.ts'
import type { Aftermath, MoveResult, OpenPlace } from './place.ts'
import { readPlace } from './reading.ts'
import { noRoomOnDisk, tooMuch } from './size-errors.ts'
import { SpillFile } from './spill-file.ts'

/**
 * Bounds of the extra in-flight capacity for messages that are dead-lettered again during a redrive. Within them, it
 * equals the limit.
 */
const roomForReturns = { least: 100, most: 1000 }
/** Maximum number of reads of one window while dead letters are missing from it. */
const readingsOfWindow = 3
const done: MoveResult = { kind: 'done' }
const gone = kept({ category: 'UNKNOWN', code: 'LETTER_GONE' })
const unread = kept({ category: 'DEPENDENCY', code: 'LETTER_UNREAD' })

function roomFor(limit: number): number {
  return Math.max(roomForReturns.least, Math.min(limit, roomForReturns.most))
}

/** Whether a message stays hidden until the previous one of its group is removed, as in an SQS FIFO queue. */
export function showsOnlyHeads(transport: Transport, source: string): boolean {
  return transport.capabilitiesOf(source).sessions && transport.browser === undefined
}

/** Receives up to `limit` dead letters, and holds them until the place is closed. */
export async function openBroker(
  options: ResolvedOptions,
  { name, limit, onlyLooks }: { readonly name: string; readonly limit: number; readonly onlyLooks: boolean },
): Promise<OpenPlace> {
  const { transport, source, inbox, quietMs, clock } = options
  const { scanner } = transport
  const { maxHeldBytes, maxSpilledBytes } = options
  const file = scanner === undefined && !onlyLooks ? new SpillFile(maxSpilledBytes) : undefined
  const held = new HeldLetters(name, maxHeldBytes, file, limit)
  if (onlyLooks) held.keepNoMore()
  const maxInFlight = Math.min(limit + roomFor(limit), 65_535)
  const { maxHoldMs = Number.POSITIVE_INFINITY } = transport.capabilitiesOf(source)
  let heldUntil = clock.monotonic() + maxHoldMs
  const how = { consumer: scanner ?? transport.consumer, source, maxInFlight, quietMs, clock }
  const expected = (await transport.depthOf?.(source))?.ready
  // Reads one more than the limit, to detect whether there are more.
  let reading = await readPlace(
    held,
    { ...how, expected, probe: () => transport.probe(undefined, { onlyConsumes: true }) },
    (idleTimer) => held.size > limit || idleTimer.isPastTotalLimit() || file?.refusal !== undefined,
  ).catch((error: unknown) => {
    file?.close()
    throw error
  })
  // Later deliveries are only counted; their bodies are not kept.
  held.keepNoMore()
  const close = async (): Promise<void> => {
    const { subscription } = reading
    file?.close()
    // Stopping the subscription requeues all messages in their original order. A quorum queue would move individually
    // requeued messages to its end.
    if (scanner !== undefined) {
      await subscription.stop({ budgetMs: 0 })
      return
    }
    await subscription.pause()
    // Some brokers keep messages hidden from other consumers unless each is requeued explicitly.
    const left = held.all().filter(({ letter }) => letter.staysReadable !== true)
    await Promise.all(left.map(({ delivery }) => delivery.returnToQueue()))
    await subscription.stop({ budgetMs: left.length === 0 ? 0 : 5000 })
  }
  const refusal = file?.refusal
  if (refusal !== undefined) {
    const fitted = held.all().filter(({ message, spilled }) => (message ?? spilled) !== undefined).length
    await close()
    throw refusal === 'FULL'
      ? tooMuch(source, { maxBytes: maxHeldBytes + maxSpilledBytes, letters: fitted + 1 })
      : noRoomOnDisk(source, refusal)
  }
  const mayHideMore =
    showsOnlyHeads(transport, source) && held.all().some(({ letter }) => letter.orderingKey !== undefined)
  const isCutOff = held.size > limit || !reading.isComplete
  const hasMore = isCutOff || mayHideMore
  const letters = held.first(limit)
  /**
   * Generated ids for copies of dead letters that have no id, to recognize them in an inbox or if they are
   * dead-lettered again.
   */
  const givenIds = new Map(
    letters.filter(({ isUnnamed }) => isUnnamed === true).map(({ letterId }) => [letterId, uuidV7()]),
  )
  const idOfCopy = ({ letterId, messageId }: DeadLetter): string => givenIds.get(letterId) ?? messageId
  /** An ingress derives the inbox row id from the source and the message id, and on Kafka also from the service. */
  const idsInInbox = (letter: DeadLetter, target?: string): string[] =>
    [...new Set([undefined, options.service])].map((service) =>
      idOfDelivery(sourceInService(targetOf(letter, target) ?? '', service), idOfCopy(letter)),
    )
  const isGone = ({ letterId }: DeadLetter): boolean => held.get(letterId) === undefined
  const isLoaded = ({ letterId }: DeadLetter): boolean => held.get(letterId)?.message !== undefined
  const moveWindow = async (upcoming: readonly DeadLetter[]): Promise<void> => {
    // A log interleaves its partitions differently on each read, so unknown records may precede the known ones.
    const room = letters[0]?.staysReadable === true ? 2 * maxInFlight : maxInFlight
    let missedBefore: ReadonlySet<string> = new Set()
    for (let tries = 0; tries < readingsOfWindow; tries += 1) {
      await close()
      held.want(upcoming)
      heldUntil = clock.monotonic() + maxHoldMs
      reading = await readPlace(
        held,
        { ...how, maxInFlight: room },
        (idleTimer) => held.awaited === 0 || idleTimer.isPastTotalLimit(),
      )
      // After a lost connection, missing dead letters do not prove that another consumer has them.
      if (reading.wasRevoked && held.awaited > 0) continue
      // Neither does a single miss, since the broker may have stalled. A dead letter counts as gone after a second
      // miss: by accepting the new subscription, the broker has shown that it responds.
      missedBefore = held.forgetAwaited(missedBefore)
      if (held.awaited === 0) break
    }
  }
  const load = async (upcoming: readonly DeadLetter[]): Promise<number> => {
    const [first] = upcoming
    if (first === undefined) return 0
    if (!isGone(first) && !isLoaded(first)) await moveWindow(upcoming)
    // Missing dead letters form their own batch, so that they do not fail the others.
    const isAlike = isGone(first) ? isGone : isLoaded
    const other = upcoming.findIndex((letter) => !isAlike(letter))
    return other === -1 ? upcoming.length : Math.max(1, other)
  }
  const reclaim = async (chosen: readonly DeadLetter[]): Promise<void> => {
    if (chosen.some(({ letterId }) => held.isAwaited(letterId))) await moveWindow([])
  }
  const settle: OpenPlace['settle'] = async (chosen) => {
    const answered = new AbortController()
    // Needs a timeout: Kafka retries a commit for as long as the partitions are assigned.
    const late = sleep(clock, answerMs, answered.signal).then(() => 'unknown' as const)
    try {
      const answers = chosen.map(({ letterId }) => Promise.race([held.accept(letterId), late]))
      return (await Promise.all(answers)).map(settledResult)
    } finally {
      answered.abort()
    }
  }
  return {
    letters,
    hasMore,
    isMoreUncertain: mayHideMore && !isCutOff,
    total: expected ?? (hasMore && onlyLooks ? await transport.estimateDepth?.(source) : undefined),
    // Without a scanner, a missing dead letter may only be hidden until its lock expires.
    removedOf: (ids) =>
      Promise.resolve(scanner === undefined || hasMore ? [] : ids.filter((id) => held.get(id) === undefined)),
    // At the in-flight limit, the broker delivers nothing more.
    get seesReturns() {
      return held.size < reading.maxInFlight
    },
    targetOf,
    isItself: isItselfFor(transport, source),
    ...(scanner === undefined
      ? { load: (upcoming) => Promise.resolve(countFitting(upcoming, maxHeldBytes)) }
      : { load, reclaim }),
    async publish(chosen, { redriveId, target }) {
      // After its consumer timeout the broker requeues the dead letters, so a copy published then would be a duplicate.
      if (clock.monotonic() >= heldUntil)
        return chosen.map(() => kept({ category: 'TIMEOUT', code: 'HOLD_LIMIT' }))
      const idsOf = (letter: DeadLetter): string[] => idsInInbox(letter, target)
      // The receiver deduplicates the copies of the messages that it has already handled.
      const handled = await statesOf(
        inbox,
        { ids: chosen.flatMap(idsOf), states: ['succeeded'] },
        new Date(0),
      )
      const copies = chosen.flatMap((letter) => {
        const [message, destination] = [held.messageOf(letter.letterId), targetOf(letter, target)]
        if (message === undefined || destination === undefined) return []
        const { letterId } = letter
        return redriveCopy(message, idOfCopy(letter), { destination, redriveId, letterId })
      })
      // Only messages can be missing here, since a plan excludes dead letters without a target.
      if (copies.length < chosen.length) return chosen.map((letter) => (isGone(letter) ? gone : unread))
      const outcomes = await transport.publisher.publish(copies)
      const isHandled = (letter: DeadLetter): boolean => idsOf(letter).some((id) => handled.has(id))
      return chosen.map((letter, index) => resultOf(outcomes[index], isHandled(letter)))
    },
    settle,
    purge: settle,
    async lacksConsumer(target) {
      const depth = await transport.depthOf?.(target)
      return depth?.consumers === 0 && depth.ready > 0
    },
    async aftermath(chosen, since, { redriveId, target }) {
      const returned = held.all().filter(({ letter }) => letter.redriveId === redriveId)
      const cameBack = Map.groupBy(returned, ({ letter }) => letter.messageId)
      const idsOf = (letter: DeadLetter): string[] => idsInInbox(letter, target)
      const states = await statesOf(inbox, { ids: chosen.flatMap(idsOf) }, since)
      const stateOf = (letter: DeadLetter): Aftermath =>
        idsOf(letter).flatMap((id) => states.get(id) ?? [])[0] ?? 'untold'
      return chosen.map((letter) => (cameBack.get(idOfCopy(letter))?.pop() ? 'failedAgain' : stateOf(letter)))
    },
    close,
  }
}

function resultOf(outcome: PublishOutcome | undefined, isHandled: boolean): MoveResult {
  if (outcome?.status === 'confirmed') return isHandled ? { kind: 'absorbed' } : done
  return kept(outcome?.failure ?? { category: 'UNKNOWN', code: 'PUBLISH_UNANSWERED' })
}

/** If a dead letter could not be removed, the message exists twice: here and at the destination of its copy. */
function settledResult(answer: SettlementResult): MoveResult {
  return answer === 'settled'
    ? done
    : kept({ category: 'DEPENDENCY', code: `SETTLEMENT_${answer.toUpperCase()}` })
}

function kept(failure: Failure): MoveResult {
  return { kind: 'kept', failure }
}
