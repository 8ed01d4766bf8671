import { randomBytes } from 'node:crypto'
import process from 'node:process'
import type { Transport } from '@litebus/core'
import { untilAborted } from '@litebus/core/adapter'
import { brokerFlags } from '../broker-options.ts'
import { openBrokers } from '../connections.ts'
import { secretsOf, type Settings } from '../settings.ts'
import type { Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { checks, type Attempt, type Check } from './checks.ts'
import { plannedOf, removeAll } from './removal.ts'
import { Report, type Result } from './report.ts'
import { Services } from './services.ts'

/** The options of `litebus verify`. */
export interface VerifyOptions {
  readonly prefix: string
  /** For each check, in seconds. */
  readonly timeout: number
  readonly dryRun?: boolean
  readonly json: boolean
}

interface VerifyContext {
  readonly services: Services
  readonly report: Report
  readonly timeout: number
  readonly interrupted: AbortSignal
  /** The work of the checks that have begun. A request to the broker can outlast its check. */
  readonly begun: Promise<unknown>[]
}

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
const progressMs = 5000
const lateRequestMs = 30_000

/** Tests the configured broker. Returns whether it has passed, and nothing is left on it. */
export async function verify(
  settings: Settings,
  terminal: Terminal,
  options: VerifyOptions,
): Promise<boolean> {
  const { prefix, timeout, json } = options
  // The longest name has the prefix twice, and must fit the 80 characters of SQS.
  if (!/^[a-z0-9][a-z0-9-]{0,19}$/u.test(prefix))
    throw new UsageError(
      `expected --prefix of 1 to 20 lower-case letters, digits and hyphens, found ${prefix}`,
    )
  if (timeout < 1 || timeout > 3600)
    throw new UsageError(`expected --timeout of 1 to 3600 seconds, found ${String(timeout)}`)
  const report = new Report(terminal, json, secretsOf(settings))
  const brokers = await openBrokers(settings, terminal, report.logger)
  try {
    const [broker] = brokers
    if (broker === undefined || brokers.length > 1)
      throw new UsageError(
        `expected one broker, found ${brokers.map(({ name }) => name).join(' and ') || 'none'}: set one of ${brokerFlags}`,
      )
    return await verifyTransport(broker.transport, report, options)
  } finally {
    await Promise.allSettled(brokers.map(({ transport }) => transport.close()))
  }
}

async function verifyTransport(
  transport: Transport,
  report: Report,
  { prefix, timeout, dryRun = false }: VerifyOptions,
): Promise<boolean> {
  const id = randomBytes(4).toString('hex')
  const services = new Services(transport, `${prefix}-${id}`, report.logger)
  const planned = plannedOf(services.topologies)
  report.announce(
    transport.system,
    planned.map(({ resource }) => resource),
  )
  if (dryRun) return report.finish()

  using interruption = watchSignals(report)
  const run: VerifyContext = { services, report, timeout, interrupted: interruption.signal, begun: [] }
  await runChecks(run)
  report.mute()
  const hasCreated = run.begun.length > 1
  if (!hasCreated) {
    await services.stop()
    return report.finish()
  }

  const startedAt = Date.now()
  const progress = setInterval(() => {
    report.progress('Still removing the temporary objects')
  }, progressMs)
  // A late request or a running service would create objects again.
  const isQuiet = await untilAborted(Promise.allSettled(run.begun), AbortSignal.timeout(lateRequestMs)).then(
    () => true,
    () => false,
  )
  await services.stop()
  const left = await removeAll(planned, id)
  clearInterval(progress)
  const doubt = isQuiet ? undefined : 'a request got no answer, and may still create one of the objects'
  const fault = left.size > 0 ? 'these objects could not be removed, and may be left:' : doubt
  report.add({
    name: 'cleanup',
    status: fault === undefined ? 'passed' : 'failed',
    detail: fault ?? 'all objects were removed',
    durationMs: Date.now() - startedAt,
  })
  return report.finish(left)
}

/** Handles repeated signals too: `npx` passes on a Ctrl-C that this process has also received itself. */
function watchSignals(report: Report): Disposable & { readonly signal: AbortSignal } {
  const controller = new AbortController()
  const onSignal = (): void => {
    report.progress('Interrupted: removing the temporary objects first')
    controller.abort()
  }
  for (const name of signals) process.on(name, onSignal)
  return {
    signal: controller.signal,
    [Symbol.dispose]() {
      for (const name of signals) process.off(name, onSignal)
    },
  }
}

async function runChecks(run: VerifyContext): Promise<void> {
  let obstacle: string | undefined
  for (const check of checks) {
    const startedAt = Date.now()
    if (run.interrupted.aborted) obstacle ??= 'interrupted'
    const outcome =
      obstacle === undefined ? await runCheck(check, run) : ({ status: 'skipped', detail: obstacle } as const)
    run.report.add({ name: check.name, ...outcome, durationMs: Date.now() - startedAt })
    if (outcome.status === 'failed' && check.isRequired) obstacle = `needs ${check.name}`
  }
}

async function runCheck(
  check: Check,
  { services, report, timeout, interrupted, begun }: VerifyContext,
): Promise<Pick<Result, 'status' | 'detail'>> {
  const expired = AbortSignal.timeout(Math.ceil(timeout * 1000))
  const signal = AbortSignal.any([interrupted, expired])
  const attempt: Attempt = {
    services,
    signal,
    waiting: { expected: 'an answer of the broker', found: 'none' },
  }
  const progress = setInterval(() => {
    const { expected, found } = attempt.waiting
    report.progress(report.textOf(`Still checking ${check.name}: waiting for ${expected}, found ${found}`))
  }, progressMs)
  const work = check.run(attempt)
  begun.push(work)
  try {
    return { status: 'passed', detail: await untilAborted(work, signal) }
  } catch (error) {
    if (interrupted.aborted) return { status: 'skipped', detail: 'interrupted' }
    if (!expired.aborted) return { status: 'failed', detail: report.textOf(error) }
    const { expected, found } = attempt.waiting
    const cause = services.problem
      ? `last error: ${report.textOf(services.problem.error)}`
      : 'if the broker is only slow, raise --timeout'
    return {
      status: 'failed',
      detail: report.textOf(`expected ${expected} within ${String(timeout)} s, found ${found}; ${cause}`),
    }
  } finally {
    clearInterval(progress)
    services.problem = undefined
  }
}
