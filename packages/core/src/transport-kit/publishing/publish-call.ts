import type { Failure } from '../../policies/failure.ts'
import type { Clock } from '../../ports/runtime/clock.ts'
import type { PublishOutcome } from '../../ports/transport/transport.ts'
import { publishFailures } from './publish-failures.ts'

/** A message that awaits its outcome. A class, because one is allocated per message. */
export class PendingPublish<Message = unknown> {
  /** The message, in the form that the transport sends. */
  readonly message: Message
  /** The transport sets `sent` while the broker may have the message; `settle` sets `done`. */
  state: 'waiting' | 'sent' | 'done' = 'waiting'
  readonly #answer: (outcome: PublishOutcome) => void

  /** `answer` is called once, with the outcome. */
  constructor(message: Message, answer: (outcome: PublishOutcome) => void) {
    this.message = message
    this.#answer = answer
  }

  /** Sets the outcome; later calls have no effect. */
  settle(outcome: PublishOutcome): void {
    if (this.state === 'done') return
    this.state = 'done'
    this.#answer(outcome)
  }

  /** Settles without a response from the broker: `ambiguous` if the message was sent, otherwise `unavailable`. */
  abandon(failure: Failure): void {
    this.settle({ status: this.state === 'sent' ? 'ambiguous' : 'unavailable', failure })
  }
}

/** One call of `publish`. Each of its messages gets an outcome within the timeout, whatever the broker does. */
export interface PublishCall<Publish> extends Disposable {
  /** Why the call ended early; the first cause is kept. */
  readonly ended: Failure | undefined
  /** Tracks a publish. If the call has ended, abandons it and returns false: it must not be sent. */
  admit(publish: Publish): boolean
  /** Runs work that precedes sending; resolves with undefined if the call ends first. */
  unlessEnded<T>(work: () => Promise<T>): Promise<T | undefined>
  /** Abandons every publish that has no outcome. */
  end(failure: Failure): void
}

/** Options of {@link createPublishCall}. */
export interface PublishCallOptions<Publish> {
  /** Time source. */
  readonly clock: Clock
  /** How long the call may take, in milliseconds. */
  readonly timeoutMs: number
  /** Cancels the call. */
  readonly signal?: AbortSignal | undefined
  /** Whether a publish timed out because the broker blocks publishers. @defaultValue never */
  readonly isBlocked?: (publish: Publish) => boolean
  /** Called once if the call ends early, after the given publishes were abandoned. */
  readonly onEnd?: (abandoned: readonly Publish[]) => void
}

/** Creates a call and starts its timeout. */
export function createPublishCall<Publish extends PendingPublish>(
  options: PublishCallOptions<Publish>,
): PublishCall<Publish> {
  const { clock, timeoutMs, signal, isBlocked, onEnd } = options
  const admitted: Publish[] = []
  const over = Promise.withResolvers<undefined>()
  let ended: Failure | undefined

  const end = (failure: Failure): void => {
    if (ended !== undefined) return
    ended = failure
    over.resolve(undefined)
    const abandoned = admitted.filter(({ state }) => state !== 'done')
    for (const publish of abandoned) {
      const blocked = failure === publishFailures.timeout && isBlocked?.(publish) === true
      publish.abandon(blocked ? publishFailures.connectionBlocked : failure)
    }
    onEnd?.(abandoned)
  }
  const cancel = (): void => {
    end(publishFailures.cancelled)
  }
  const timer = clock.schedule(timeoutMs, () => {
    end(publishFailures.timeout)
  })
  signal?.addEventListener('abort', cancel, { once: true })
  if (signal?.aborted === true) cancel()

  return {
    get ended() {
      return ended
    },
    admit(publish) {
      if (ended === undefined) admitted.push(publish)
      else publish.abandon(ended)
      return ended === undefined
    },
    unlessEnded: (work) => (ended === undefined ? Promise.race([work(), over.promise]) : over.promise),
    end,
    [Symbol.dispose]() {
      timer.cancel()
      signal?.removeEventListener('abort', cancel)
    },
  }
}
