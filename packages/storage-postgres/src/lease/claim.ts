/*
 * A claim leases new rows by primary key, without a poll: in the commit that writes them, or when a notification names them.
 * The SQL function `claim` counts their first attempt. The processor then collects the rows through `MessageStore.lease`.
 */
import type { LeaseBatch, LeaseGuard, LeaseRequest, NewMessage } from '@litebus/core/adapter'
import { inFreshContext, matchesFilter } from '@litebus/core/internal'
import type { NotificationBudget } from '../signal/notification-budget.ts'
import type { GroupSignal } from '../signal/work-signal.ts'
import { textArray, type Row } from '../sql/statement.ts'
import { runWithClaims, type Claim } from '../transaction/commit-claims.ts'
import { filterArguments, readLeased, releaseRows, type LeaseContext } from './lease-context.ts'

/** Limits of one claim. More rows are a batch for `lease`, and large bodies would slow the sender's commit. */
const maxRows = 16
const maxBodyBytes = 64 * 1024
/** The pause after the server has refused a claim, as under a role of the application. Each refusal is an error in its log. */
const pauseAfterRefusalMs = 60_000
/** The pause after a message has failed or was released. The cause may lie in this process, so it must not attract all work. */
const pauseAfterFailureMs = 1000
/** The pause of a new process, until a poll has found work. A script that sends and exits would take its message along. */
const initialPauseMs = 5000

/** The result of the function `claim`. Rows have the columns of `lease`, with the body in base64. */
interface ClaimAnswer {
  readonly generation?: number | null
  readonly rows: readonly Row[]
  /** Whether it left a row that nobody else has locked or leased. */
  readonly hasDeclined: boolean
}

/** Dependencies of a {@link GroupClaims}. */
interface ClaimParts {
  readonly context: LeaseContext
  readonly signal: GroupSignal
  readonly budget: NotificationBudget
  /** Sends the notification of a sender. */
  readonly notifyGroup: () => Promise<unknown>
  /** The guard for leases that are taken now. Undefined if they would have to wait for something. */
  readonly guard: () => LeaseGuard | undefined
}

/** The claims of a group, for a processor that has offered its slots. docs/contributing/leasing.md has the rules. */
export class GroupClaims {
  readonly #parts: ClaimParts
  /** The claims that their processor has yet to collect. */
  readonly #open = new WeakMap<object, () => Promise<LeaseBatch>>()
  /** The messages for which a claim has started. It signals those that it leaves. */
  readonly covered: WeakSet<NewMessage> = new WeakSet()
  #request: LeaseRequest | undefined
  #reserved = 0
  #notifying: 'no' | 'once' | 'again' = 'no'
  #startsAt: number
  #pausedUntil = -Infinity
  /** The sequences that notifications have named, while a claim for earlier ones runs. */
  #named: string[] | undefined

  /** Claims nothing before the first poll. */
  constructor(parts: ClaimParts) {
    this.#parts = parts
    this.#startsAt = parts.context.monotonic() + initialPauseMs
  }

  /** Records an ordinary poll, whose filter and offer then apply. */
  polled(request: LeaseRequest, { envelopes }: LeaseBatch): void {
    this.#request = request
    if (envelopes.length > 0) this.#startsAt = -Infinity
  }

  /** Declines all rows for a while. */
  pause(ms: number = pauseAfterFailureMs): void {
    this.#pausedUntil = Math.max(this.#pausedUntil, this.#parts.context.monotonic() + ms)
  }

  /** Whether all these messages could be claimed now. */
  accepts(messages: readonly NewMessage[]): boolean {
    const request = this.#request
    return (
      request !== undefined &&
      this.#hasRoom(messages.length) &&
      messages.every(
        (message) =>
          (message.visibility ?? message.priority) === undefined &&
          message.body.byteLength <= maxBodyBytes &&
          matchesFilter(request, message),
      )
    )
  }

  /** Starts the claim of messages that are written without a notification. Those that it leaves are notified at its end. */
  ofWritten(messages: readonly NewMessage[]): Claim | undefined {
    if (!this.accepts(messages)) return undefined
    for (const message of messages) this.covered.add(message)
    const ids = messages.map(({ id }) => id)
    return this.#begin({ ids }, ({ hasDeclined }) => {
      if (hasDeclined) this.notify()
    })
  }

  /** Makes up for the notification of messages that were not claimed, with one statement at a time. If that fails, a periodic poll finds them. */
  notify(): void {
    this.#parts.signal.notified()
    this.#notifying = this.#notifying === 'no' ? 'once' : 'again'
    if (this.#notifying === 'again') return
    const next = (): void => {
      const isRepeated = this.#notifying === 'again'
      this.#notifying = 'no'
      if (isRepeated) this.notify()
    }
    this.#parts.notifyGroup().then(next, next)
  }

  /** The rows of a `LeaseRequest.claim`, once. Undefined for any other request. */
  collect({ claim }: LeaseRequest): Promise<LeaseBatch> | undefined {
    if (claim === undefined) return undefined
    const read = this.#open.get(claim)
    this.#open.delete(claim)
    return read?.()
  }

  /** The last slot is left to a poll, which calls the other processes in when it fills it. */
  #hasRoom(rows: number): boolean {
    const { context, signal } = this.#parts
    const request = this.#request
    return (
      request?.offer !== undefined &&
      rows <= maxRows &&
      signal.isWatched() &&
      context.monotonic() >= Math.max(this.#startsAt, this.#pausedUntil) &&
      !context.lostResponses.hasLoss(request.owner) &&
      rows + this.#reserved < request.offer.freeSlots()
    )
  }

  /** Starts the claim of the row that a notification names. Returns false if it needs a poll. */
  claimNamed(sequence: string): boolean {
    if (!this.#hasRoom((this.#named?.length ?? 0) + 1)) return false
    if (this.#named === undefined) void this.#claimEach((this.#named = [sequence]))
    else this.#named.push(sequence)
    return true
  }

  async #claimEach(named: string[]): Promise<void> {
    const { context, signal, budget } = this.#parts
    // If the same commit has also sent a notification without a name, one poll takes all its rows.
    await Promise.resolve()
    while (named.length > 0) {
      const sequences = named.splice(0)
      const startedAt = performance.now()
      const onEnd = ({ rows, hasDeclined }: ClaimAnswer): void => {
        if (rows.length > 0) {
          budget.leased(performance.now() - startedAt)
          signal.dispatch({ type: 'claimed' })
        }
        if (hasDeclined) signal.dispatch({ type: 'localWork' })
        else if (rows.length < sequences.length) signal.dispatch({ type: 'rowLeftBehind' })
      }
      const isUseful = signal.state.activity !== 'signalled' && this.#hasRoom(sequences.length)
      const claim = isUseful ? this.#begin({ sequences }, onEnd) : undefined
      if (claim === undefined) signal.dispatch({ type: 'localWork' })
      // The poll that follows a failure reports it.
      else
        await runWithClaims(
          (...statement) => context.database.run('lease messages', ...statement),
          [claim],
          ['select null', []],
        ).catch(() => undefined)
    }
    this.#named = undefined
  }

  #begin(
    { sequences, ids }: { readonly sequences?: readonly string[]; readonly ids?: readonly string[] },
    onEnd: (answer: ClaimAnswer) => void,
  ): Claim | undefined {
    const { context } = this.#parts
    const request = this.#request
    const guard = this.#parts.guard()
    if (request === undefined || guard === undefined) return undefined
    const count = (sequences ?? ids)?.length ?? 0
    const { owner, leaseMs, maxBytes = Infinity } = request
    const call = context.lostResponses.begin(owner)
    const { promise, resolve } = Promise.withResolvers<readonly Row[]>()
    void inFreshContext(() => this.#deliver(request, { count, guard }, promise))
    const bodyBytes = Math.min(maxBodyBytes, Math.floor(maxBytes / count))
    const values = [...filterArguments(request).slice(0, -1), owner, leaseMs, bodyBytes, sequences, ids]
    return {
      sql: (bind) =>
        `${context.axis.fn('claim')}(${argumentTypes.map((type, at) => `${bind(asText(values[at]))}::${type}`).join(', ')})`,
      end: (outcome) => {
        const answer = typeof outcome === 'string' ? undefined : (JSON.parse(outcome.answer) as ClaimAnswer)
        if (outcome === 'refused') this.pause(pauseAfterRefusalMs)
        call.end(outcome === 'unknown' ? 'lost' : (answer?.generation ?? 0))
        // This process has to release what the claim may have leased, even if another one leads.
        if (outcome === 'unknown') this.#parts.signal.dispatch({ type: 'localWork' })
        resolve(asLeaseRows(answer))
        onEnd(answer ?? { rows: [], hasDeclined: true })
      },
    }
  }

  /** The processor collects the rows through `lease`, so that everything around that method applies to them too. */
  async #deliver(
    { owner, offer }: LeaseRequest,
    { count, guard }: { readonly count: number; readonly guard: LeaseGuard },
    rows: Promise<readonly Row[]>,
  ): Promise<void> {
    const { context, signal } = this.#parts
    const track = signal.trackLeases()
    // An inbox would repeat the effects of handlers after a crash. A repeated publish is absorbed by the receiver.
    const window = context.axis.axis === 'outbox' && { settleBy: signal.settleBy() }
    const claim = {}
    this.#open.set(claim, async () => {
      const { envelopes } = await readLeased(context, await rows, { owner, suspect: false })
      track(envelopes)
      return { envelopes, parked: 0, more: false, guard, ...window }
    })
    this.#reserved += count
    await offer?.lease(claim, count).catch(() => undefined)
    this.#reserved -= count
    if (!this.#open.delete(claim)) return
    this.pause()
    await releaseRows(context, await rows, owner)
    this.notify()
  }
}

const argumentTypes = 'text text[] text[] jsonb jsonb text float8 integer bigint[] uuid[]'.split(' ')

function asText(value: unknown): string | null {
  return Array.isArray(value) ? textArray(value) : ((value as string | number | null)?.toString() ?? null)
}

/** Adds the header that `lease` would have returned. */
function asLeaseRows(answer: ClaimAnswer | undefined): readonly Row[] {
  const header = JSON.stringify({ generation: answer?.generation ?? 0, parked: 0 })
  const rows = answer?.rows.map(
    (row) => [...row.slice(0, -1), Buffer.from(row.at(-1) ?? '', 'base64')] as Row,
  )
  return [...(rows ?? []), [...new Array<null>(10).fill(null), header]]
}
