import { tmpdir } from 'node:os'
import {
  idOfDelivery,
  InvalidOperationError,
  OptionsError,
  uuidV7,
  type Clock,
  type Failure,
  type MessageStore,
  type Transport,
} from '@litebus/core'
import {
  optional,
  portRules,
  resolveOptions,
  sleep,
  withDefaults,
  type DefaultedRule,
  type Delivery,
  type OptionShape,
  type PublishOutcome,
  type SettlementResult,
  type TransportBrowser,
} from '@litebus/core/adapter'
import { answerMs, redriveCopy } from '@litebus/delivery'
import type { DeadLetter } from './dead-letter.ts'
import type { Aftermath, DeadLetterPlace, MoveResult, OpenPlace } from './place.ts'
import { countFitting, HeldLetters } from './held-letters.ts'
import { readRecords } from './read-records.ts'
import { readPlace } from './reading.ts'
import { SpillFile } from './spill-file.ts'
import { aftermathOf } from './store-place.ts'

/** Options of {@link brokerPlace}. */
export interface BrokerPlaceOptions {
  /**
   * The broker, on a dedicated connection. On Kafka it also needs a dedicated consumer group that starts at the oldest
   * record.
   */
  readonly transport: Transport
  /** Queue, topic or sub-queue of dead letters. */
  readonly source: string
  /** Name for operators. @defaultValue the source */
  readonly name?: string
  /** The user that the transport connects as. */
  readonly principal?: string
  /** Inbox of the service that receives the redriven messages; queried for their outcomes. */
  readonly inbox?: Pick<MessageStore<never>, 'query'>
  /**
   * Confirms that a RabbitMQ queue keeps messages no matter how often they are read and requeued: it is a classic
   * queue, or has `x-delivery-limit: -1`. By default, quorum queues silently drop a message after 20 deliveries.
   * @defaultValue false
   */
  readonly keepsReturned?: boolean
  /**
   * Maximum total size of the message bodies held in memory, in bytes. If the transport has a `scanner` (RabbitMQ,
   * Kafka), the source is reread for each window of this size; otherwise the remaining bodies go to a temporary file.
   * @defaultValue 64 MiB; 512 MiB for listing a place through the transport's `browser` (Service Bus)
   */
  readonly maxHeldBytes?: number
  /**
   * Maximum size of the temporary file, in bytes. The file is encrypted and unlinked. If it would grow larger, the
   * operation fails and asks for a smaller `limit`. With 0, nothing is written to disk.
   * @defaultValue 4 GiB
   */
  readonly maxSpilledBytes?: number
  /**
   * Idle time after which the source counts as fully read, in milliseconds. The wait is longer if messages arrive
   * slowly, and five times as long before the first message. The broker must then respond to a probe.
   * @defaultValue 1000
   */
  readonly quietMs?: number
  /**
   * How long the broker keeps a message, such as `retention.ms` of a Kafka topic. Plans warn about dead letters in the
   * last tenth of their retention.
   * @defaultValue that of an SQS queue; 7 days for Kafka; otherwise unlimited
   */
  readonly retentionMs?: number
  /** Time source. @defaultValue the system clock */
  readonly clock?: Clock
}

const shape: OptionShape<BrokerPlaceOptions> = {
  transport: portRules.transport,
  source: 'text',
  name: optional.derived(optional.kind('text?', undefined), ({ source }: BrokerPlaceOptions) => source),
  principal: 'text?',
  inbox: { members: ['query'], optional: true },
  keepsReturned: optional.kind('boolean?', false),
  maxHeldBytes: byteLimit(64 * 1024 * 1024),
  maxSpilledBytes: byteLimit(4 * 1024 * 1024 * 1024),
  quietMs: optional.duration(1000),
  retentionMs: optional.where(
    optional.any(7 * 86_400_000),
    (ms: number) => ms > 0,
    'above 0',
    'use Infinity for a topic that keeps everything',
  ),
  clock: optional.clock,
}

/** A browser may return all messages at once, so it gets more room by default. */
const browsingShape: OptionShape<BrokerPlaceOptions> = {
  ...shape,
  maxHeldBytes: byteLimit(512 * 1024 * 1024),
}

function byteLimit(value: number): DefaultedRule {
  return optional.integer(value, { or: Number.POSITIVE_INFINITY })
}

/** Options without a default. */
type Optional = 'principal' | 'inbox'
type ResolvedOptions = Required<Omit<BrokerPlaceOptions, Optional>> & Pick<BrokerPlaceOptions, Optional>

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

/**
 * The dead letters of a broker. One subscription holds the messages that were read, and requeues them when the place is
 * closed.
 */
export function brokerPlace(options: BrokerPlaceOptions): DeadLetterPlace {
  const { options: resolved, checks } = resolveOptions<BrokerPlaceOptions, Optional>(
    'broker place',
    options,
    {
      shape,
    },
  )
  if (checks.faults.length > 0) throw new OptionsError('broker place', checks.faults)
  const { transport, source, name, principal } = resolved
  const { perMessageAck, deliveryLimit, browseMaySkip } = transport.capabilitiesOf(source)
  return {
    name,
    keepsHeaderTypes: transport.keepsHeaderTypes === true,
    // A getter, since SQS reports the retention only after the queue was opened.
    get retentionMs() {
      const assumed = perMessageAck ? Number.POSITIVE_INFINITY : resolved.retentionMs
      return options.retentionMs ?? transport.capabilitiesOf(source).retentionMs ?? assumed
    },
    ...(browseMaySkip === true
      ? { trace: 'the entity is partitioned, so a plan may miss dead letters: plan again after the redrive' }
      : {}),
    ...(principal === undefined ? {} : { principal }),
    ...(perMessageAck && transport.browser === undefined
      ? { trace: 'reading counts as a delivery: dead letters are requeued and marked as redelivered' }
      : {}),
    ...(showsOnlyHeads(transport, source)
      ? {
          trace:
            'reading counts as a delivery, and a FIFO queue shows only the first message of each group at any limit: repeat a redrive or purge until it finds none',
        }
      : {}),
    ...(deliveryLimit !== undefined && isCounted(transport, source)
      ? {
          cost: `a redrive counts as a delivery of each remaining message; after ${String(deliveryLimit)} deliveries the broker moves it to its own dead-letter queue`,
        }
      : {}),
    async open(limit, { onlyLooks = false } = {}) {
      if (onlyLooks && transport.browser !== undefined)
        return browse(transport.browser, withDefaults(options, browsingShape), { name, limit })
      // The SQS transport knows a queue's delivery limit only after a probe. Any other error surfaces on subscribing.
      if (transport.scanner === undefined) await transport.probe(source).catch(() => undefined)
      const { deliveryLimit } = transport.capabilitiesOf(source)
      if (deliveryLimit !== undefined && !isCounted(transport, source)) {
        throw new InvalidOperationError(
          `expected a dead-letter queue that keeps messages no matter how often they are read, found a delivery limit of ${String(deliveryLimit)} on ${source}: the broker would drop them; remove the limit from the queue first`,
        )
      }
      if (transport.system === 'rabbitmq' && !resolved.keepsReturned) {
        throw new InvalidOperationError(
          `expected confirmation that ${source} keeps requeued messages, found a RabbitMQ queue, which may drop them after 20 deliveries: make it a classic queue or set its x-delivery-limit to -1, and confirm that with keepsReturned`,
        )
      }
      return openBroker(resolved, { name, limit, onlyLooks })
    },
  }
}

/**
 * Whether the delivery limit is safe: browsing does not count towards it, and messages that exceed it are
 * dead-lettered, not dropped.
 */
function isCounted(transport: Transport, source: string): boolean {
  const { nativeDeadLetter, parksBeyondLimit = nativeDeadLetter } = transport.capabilitiesOf(source)
  return parksBeyondLimit && transport.browser !== undefined
}

/** Whether a message stays hidden until the previous one of its group is removed, as in an SQS FIFO queue. */
function showsOnlyHeads(transport: Transport, source: string): boolean {
  return transport.capabilitiesOf(source).sessions && transport.browser === undefined
}

/** Browses without receiving: no message is held, and other consumers are not affected. */
async function browse(
  browser: TransportBrowser,
  { transport, source, maxHeldBytes: maxBytes }: ResolvedOptions,
  { name, limit }: { readonly name: string; readonly limit: number },
): Promise<OpenPlace> {
  const seen = new HeldLetters(name, 0)
  seen.keepNoMore()
  const onDelivery = (delivery: Delivery): void => {
    seen.add(delivery)
  }
  const atOnce = await browser.browse(source, limit + 1, { maxBytes, onDelivery })
  if (atOnce.reduce((sum, { message }) => sum + message.body.byteLength, 0) > maxBytes)
    throw tooMuch(source, { maxBytes, letters: atOnce.length })
  atOnce.forEach(onDelivery)
  const refuse = (): Promise<never> =>
    Promise.reject(
      new InvalidOperationError(`expected ${name} to be used read-only, found an attempt to change it`),
    )
  return {
    letters: seen
      .all()
      .slice(0, limit)
      .map(({ letter }) => letter),
    hasMore: seen.size > limit,
    seesReturns: false,
    targetOf,
    isItself: isItselfFor(transport, source),
    publish: refuse,
    settle: refuse,
    purge: refuse,
    aftermath: refuse,
    close: () => Promise.resolve(),
  }
}

function tooMuch(
  source: string,
  { maxBytes, letters }: { readonly maxBytes: number; readonly letters: number },
): InvalidOperationError {
  return new InvalidOperationError(
    `expected at most ${String(maxBytes)} bytes of dead letters, found more in the first ${String(letters)} of ${source}: read fewer at a time, with a limit of ${String(Math.ceil(letters / 3))}`,
  )
}

function noRoomOnDisk(source: string, code: string): InvalidOperationError {
  return new InvalidOperationError(
    `expected to write dead letters of ${source} to a temporary file in ${tmpdir()}, found ${code}: nothing was moved; free up space there, set TMPDIR to another folder, or read fewer at a time with a smaller limit`,
  )
}

const targetOf: OpenPlace['targetOf'] = ({ origin }, target = origin) => (target === '' ? undefined : target)

function isItselfFor(transport: Transport, source: string): OpenPlace['isItself'] {
  const readerOf = (name: string): string => transport.readerOf?.(name) ?? name
  return (target) => isSameQueue(target, source) || readerOf(target) === readerOf(source)
}

/**
 * SQS accepts a queue name, or a URL whose host may vary and whose path is account and name. A bare name has no
 * account, so it matches the queue of that name in any account.
 */
function isSameQueue(one: string, other: string): boolean {
  const [first, second] = [pathOf(one), pathOf(other)]
  const shared = Math.min(first.length, second.length)
  return first.slice(-shared).join('/') === second.slice(-shared).join('/')
}

function pathOf(name: string): readonly string[] {
  if (!/^https?:\/\//iu.test(name) || !URL.canParse(name)) return [name]
  // Decodes only ASCII escapes: queue names are ASCII, and other escapes could throw.
  const path = new URL(name).pathname.replaceAll(/%[0-7][\da-f]/giu, (code) => decodeURIComponent(code))
  const parts = path.split('/').filter((part) => part !== '')
  return parts.length === 0 ? [name] : parts
}

async function openBroker(
  options: ResolvedOptions,
  { name, limit, onlyLooks }: { readonly name: string; readonly limit: number; readonly onlyLooks: boolean },
): Promise<OpenPlace> {
  const { transport, source, inbox, quietMs, clock } = options
  const { scanner } = transport
  const { maxHeldBytes, maxSpilledBytes } = options
  const file = scanner === undefined && !onlyLooks ? new SpillFile(maxSpilledBytes) : undefined
  const held = new HeldLetters(name, maxHeldBytes, { file, limit })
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
    (patience) => held.size > limit || patience.isSpent() || file?.refusal !== undefined,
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
  const hasMore = held.size > limit || !reading.isComplete || mayHideMore
  const letters = held
    .all()
    .slice(0, limit)
    .map(({ letter }) => letter)
  /**
   * Generated ids for copies of dead letters that have no id, to recognize them in an inbox or if they are
   * dead-lettered again.
   */
  const givenIds = new Map(
    letters.filter(({ isUnnamed }) => isUnnamed === true).map(({ letterId }) => [letterId, uuidV7()]),
  )
  const idOfCopy = ({ letterId, messageId }: DeadLetter): string => givenIds.get(letterId) ?? messageId
  /** An ingress derives the inbox row id from the source and the message id. */
  const idInInbox = (letter: DeadLetter, target?: string): string =>
    idOfDelivery(targetOf(letter, target) ?? '', idOfCopy(letter))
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
        (patience) => held.awaited === 0 || patience.isSpent(),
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
    total: expected,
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
      const idOf = (letter: DeadLetter): string => idInInbox(letter, target)
      const handled = await handledBefore(inbox, chosen.map(idOf))
      const copies = chosen.flatMap((letter) => {
        const [message, destination] = [held.messageOf(letter.letterId), targetOf(letter, target)]
        if (message === undefined || destination === undefined) return []
        const { letterId } = letter
        return redriveCopy(message, idOfCopy(letter), { destination, redriveId, letterId })
      })
      // Only messages can be missing here, since a plan excludes dead letters without a target.
      if (copies.length < chosen.length) return chosen.map((letter) => (isGone(letter) ? gone : unread))
      const outcomes = await transport.publisher.publish(copies)
      return chosen.map((letter, slot) => resultOf(outcomes[slot], handled.has(idOf(letter))))
    },
    settle,
    purge: settle,
    async lacksConsumer(target) {
      const depth = await transport.depthOf?.(target)
      return depth?.consumers === 0 && depth.ready > 0
    },
    async aftermath(chosen, since, { redriveId, target }) {
      const cameBack = new Map<string, number>()
      for (const { letter } of held.all()) {
        if (letter.redriveId !== redriveId) continue
        cameBack.set(letter.messageId, (cameBack.get(letter.messageId) ?? 0) + 1)
      }
      const idOf = (letter: DeadLetter): string => idInInbox(letter, target)
      const states = await statesOf(inbox, chosen.map(idOf), since)
      return chosen.map((letter) => {
        const left = cameBack.get(idOfCopy(letter)) ?? 0
        cameBack.set(idOfCopy(letter), left - 1)
        return left > 0 ? 'failedAgain' : (states.get(idOf(letter)) ?? 'untold')
      })
    },
    close,
  }
}

async function statesOf(
  inbox: BrokerPlaceOptions['inbox'],
  ids: readonly string[],
  since: Date,
): Promise<ReadonlyMap<string, Aftermath>> {
  if (inbox === undefined || ids.length === 0) return new Map()
  const states = new Map<string, Aftermath>()
  for await (const record of readRecords(inbox, { ids }))
    states.set(record.message.id, aftermathOf(record, since))
  return states
}

/** Ids of the messages that the receiver has already handled; it deduplicates their copies. */
async function handledBefore(
  inbox: BrokerPlaceOptions['inbox'],
  ids: readonly string[],
): Promise<ReadonlySet<string>> {
  if (inbox === undefined || ids.length === 0) return new Set()
  const handled = new Set<string>()
  for await (const { message } of readRecords(inbox, { ids, states: ['succeeded'] })) handled.add(message.id)
  return handled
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
