import { randomBytes } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import { isLiteBusError } from '@litebus/core'
import { isMissingResource } from '@litebus/core/internal'
import { isPostgresTransport } from '../load-transport.ts'
import type { Kind, Sample, Services } from './services.ts'

/** One run of a check. */
export interface Attempt {
  readonly services: Services
  /** Aborts at the timeout, or if the user interrupts. */
  readonly signal: AbortSignal
  /** What the check is waiting for, and has found so far. */
  waiting: { readonly expected: string; readonly found: string }
}

/** One line of the report. */
export interface Check {
  readonly name: string
  /** If it fails, the later checks are skipped. */
  readonly isRequired?: true
  /** Returns what it has seen, or throws what is wrong. */
  readonly run: (attempt: Attempt) => Promise<string>
}

const kinds: readonly Kind[] = ['event', 'command']
const roles = ['receiver', 'sender'] as const
const pollMs = 20
/** Room for the headers, and for the other fields of a sample. */
const overheadBytes = 2048
/** Bounds memory if a transport states no limit. */
const mostBytes = 100 * 2 ** 20

/** In the order in which they run. The first creates nothing. */
export const checks: readonly Check[] = [
  { name: 'connection', isRequired: true, run: connect },
  { name: 'topology', isRequired: true, run: createTopology },
  { name: 'start', isRequired: true, run: start },
  ...kinds.map((kind): Check => ({
    name: `${kind}s`,
    isRequired: true,
    async run(attempt) {
      await exchange(attempt, series(kind, 'plain', 3))
      return `3 ${kind}s arrived unchanged`
    },
  })),
  { name: 'order', run: keepOrder },
  { name: 'largest-body', run: sendLargest },
  { name: 'redelivery', run: redeliver },
  { name: 'restart', run: restart },
]

/**
 * The first request is the one with which a service starts: the lookup of its objects. A probe before it could open a
 * connection that a service fails to open, so the probe only explains a failure.
 */
async function connect({ services }: Attempt): Promise<string> {
  const { transport } = services
  if (isPostgresTransport(transport)) {
    // The temporary services would migrate the schema, which belongs to all services.
    const { installed, expected } = await transport.schema.version().catch(async (error: unknown) => {
      // The probe names the remedy for a missing permission.
      await transport.probe()
      throw error
    })
    if (installed < expected)
      throw new Error(
        `expected version ${String(expected)} of the transport's schema, found ${installed === 0 ? 'none' : String(installed)}; run litebus transport migrate with the same connection options`,
      )
  }
  const { topology } = await services.begin('receiver')
  await topology.verify().catch(async (error: unknown) => {
    const isMismatch = isLiteBusError(error, 'TOPOLOGY_MISMATCH')
    if (isMismatch && isMissingResource(error)) return
    await transport.probe()
    // The next check reports a missing permission.
    if (!isMismatch) throw error
  })
  return 'the broker answers'
}

async function createTopology({ services, signal }: Attempt): Promise<string> {
  for (const role of roles) {
    const start = await services.begin(role)
    signal.throwIfAborted()
    await start.create()
    await start.topology.verify()
  }
  return 'all objects were created'
}

async function start(attempt: Attempt): Promise<string> {
  const { services } = attempt
  for (const role of roles) {
    await (await services.begin(role)).finish()
    await until(attempt, 'a healthy service', async () => {
      const { status, parts } = await services[role].health()
      if (status === 'up') return undefined
      // Each probe is a request to the broker.
      await setTimeout(500)
      const down = parts.filter((part) => part.status === 'down')
      return down.map(({ name, error = 'down' }) => `${name}: ${error}`).join(', ')
    })
  }
  return 'both services are healthy'
}

async function keepOrder(attempt: Attempt): Promise<string> {
  const keys = kinds.flatMap((kind) => ['a', 'b', 'c'].map((key) => series(kind, `order-${key}`, 20)))
  const samples = keys.flat().toSorted((a, b) => a.number - b.number)
  await exchange(attempt, samples)
  return `${String(samples.length)} messages of ${String(keys.length)} keys kept their order`
}

async function sendLargest(attempt: Attempt): Promise<string> {
  const sizes: string[] = []
  for (const kind of kinds) {
    const bytes = Math.max(1, Math.min(attempt.services.maxBytesOf(kind), mostBytes) - overheadBytes)
    // Random, because a broker may apply its limit after compression.
    await exchange(attempt, series(kind, 'large', 1, randomBytes(bytes).toString('base64').slice(0, bytes)))
    sizes.push(`${kind} of ${String(bytes)} bytes`)
  }
  return sizes.join(', ')
}

async function redeliver(attempt: Attempt): Promise<string> {
  const samples = kinds.flatMap((kind) => series(kind, 'requeued', 1))
  for (const { key } of samples) attempt.services.keysToRequeue.add(key)
  await exchange(attempt, samples)
  return 'requeued messages came back'
}

async function restart(attempt: Attempt): Promise<string> {
  const { services } = attempt
  const samples = kinds.flatMap((kind) => series(kind, 'restart', 4))
  await exchange(
    attempt,
    samples.filter(({ number }) => number === 1),
  )
  await services.receiver.stop()
  const later = samples.filter(({ number }) => number > 1)
  const confirmed = services.confirmed + later.length
  await services.send(later)
  await until(attempt, 'the broker to take messages for a stopped service', () =>
    services.confirmed >= confirmed ? undefined : `${String(confirmed - services.confirmed)} unconfirmed`,
  )
  await services.startNewReceiver()
  await expectHandled(attempt, samples)
  return 'messages waited for a stopped service, and acked ones did not return'
}

function series(kind: Kind, key: string, length: number, text = 'Grüße, 世界 🚌 <&>"\n'): Sample[] {
  return Array.from({ length }, (_, index) => ({ kind, key: `${kind}-${key}`, number: index + 1, text }))
}

async function exchange(attempt: Attempt, samples: readonly Sample[]): Promise<void> {
  await attempt.services.send(samples)
  await expectHandled(attempt, samples)
}

/** Each sample must be handled once, unchanged, and in the order of its key. */
async function expectHandled(attempt: Attempt, samples: readonly Sample[]): Promise<void> {
  const { handled } = attempt.services
  await until(attempt, `${String(samples.length)} ${samples.length === 1 ? 'message' : 'messages'}`, () => {
    const { length } = samples.filter(({ key, number }) =>
      handled.some((one) => one.key === key && one.number === number),
    )
    return length === samples.length ? undefined : String(length)
  })
  for (const [key, sent] of Map.groupBy(samples, (sample) => sample.key)) {
    const found = handled.filter((sample) => sample.key === key)
    if (found.some(({ number }, index) => number !== index + 1))
      throw new Error(
        `expected the messages of key ${key} once each and in order, found ${found.map(({ number }) => number).join(' ')}`,
      )
    if (found.some(({ text }, index) => text !== sent[index]?.text))
      throw new Error(`expected the bodies of key ${key} as they were sent, found one changed`)
  }
}

/** Waits until `shortfall` no longer describes what it has found instead. */
async function until(
  attempt: Attempt,
  expected: string,
  shortfall: () => string | undefined | Promise<string | undefined>,
): Promise<void> {
  const { services, signal, waiting } = attempt
  for (let found = await shortfall(); found !== undefined; found = await shortfall()) {
    attempt.waiting = { expected, found }
    if (services.problem?.isFinal === true) throw services.problem.error
    await setTimeout(pollMs, undefined, { signal })
  }
  signal.throwIfAborted()
  attempt.waiting = waiting
}
