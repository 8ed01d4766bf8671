import { systemClock, type Transport } from '@litebus/core'
import { sleep, withTimeoutOr } from '@litebus/core/adapter'
import type { Ingress } from '@litebus/ingress'

/** Without an exact count from the broker, a source is idle after this time without a delivery. */
const quietMs = 2000
const pollMs = 100

interface Receiving {
  readonly transport: Transport | undefined
  readonly ingresses: ReadonlyMap<string, Ingress>
  /** Milliseconds until the deadline. */
  readonly leftMs: number
}

/**
 * Repeats `work` until no source has delivered anything since its last run began, and all are idle. Returns the number of
 * messages left on the broker; a source that is not known to be empty counts as at least one. It waits for the network,
 * and therefore in real time.
 */
export async function untilSourcesIdle(
  work: () => Promise<void>,
  { transport, ingresses, leftMs }: Receiving,
): Promise<number> {
  const clock = systemClock
  const deadline = clock.monotonic() + leftMs
  const progress = (): string =>
    JSON.stringify([...ingresses.values()].map((ingress) => [ingress.state, ingress.counts()]))
  const ask = <T>(answer: Promise<T> | undefined): Promise<T | undefined> =>
    withTimeoutOr(
      Promise.resolve(answer),
      { clock, limitMs: Math.max(500, deadline - clock.monotonic()) },
      undefined,
    )
  let seen = progress()
  let quietAt = clock.monotonic() + Math.min(quietMs, leftMs / 2)

  const countLeft = async ([source, ingress]: readonly [string, Ingress]): Promise<number> => {
    if (ingress.state === 'stopped') return 0
    const ready =
      transport?.system === 'inmemory'
        ? await transport.estimateDepth?.(source)
        : (await ask(transport?.depthOf?.(source)))?.ready
    if (ready !== undefined) return ready + ingress.counts().inFlight
    if (clock.monotonic() < Math.min(quietAt, deadline)) return 1
    const isQuiet = ingress.state === 'consuming' && clock.monotonic() >= quietAt
    return Math.max(
      (await ask(transport?.estimateDepth?.(source))) ?? 0,
      ingress.counts().inFlight,
      isQuiet ? 0 : 1,
    )
  }
  for (let wasEmpty = ingresses.size === 0; ;) {
    await work()
    const left = (await Promise.all([...ingresses].map(countLeft))).reduce((sum, count) => sum + count, 0)
    const isEmpty = left === 0 && seen === progress()
    // Twice, since a broker does not count a delivery that is on its way.
    if ((isEmpty && wasEmpty) || clock.monotonic() >= deadline) return left
    wasEmpty = isEmpty
    if (left > 0) await sleep(clock, pollMs)
    if (seen !== progress()) quietAt = clock.monotonic() + quietMs
    seen = progress()
  }
}
