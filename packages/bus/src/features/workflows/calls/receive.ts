import type { MessageContract } from '@litebus/core'
import type { OptionShape, SignalRecord } from '@litebus/core/adapter'
import {
  createContractRegistry,
  recordAccepted,
  restoreAccepted,
  withGenerated,
  type Accepted,
} from '@litebus/core/internal'
import { callShape, checkOptions, checkTimeout } from './arguments.ts'
import { isAborted, type Call, type StepOutcome } from '../engine/call.ts'
import type { Named } from './methods.ts'
import { invalidStep } from '../engine/run-end.ts'
import type { RunScope } from '../scope/run-scope.ts'
import type { StoredSignal } from './send-signal.ts'
import type { NewStep } from '../log/step-log.ts'
import type { Received, ReceiveOptions } from '../definition/workflow-types.ts'

/**
 * How long a `receive` whose timeout is due waits before it checks again, if a signal may still be on its way.
 * There are two such cases:
 *
 * - The sender of a signal has not committed its transaction yet.
 * - After an outage, the message whose handler would send the signal may still be waiting in the backlog.
 */
const senderWaitMs = 1000

/** The time that a reply gets if it may have been waiting behind the job until the timeout. */
const blockedReplyMs = 60_000

const shape: OptionShape<ReceiveOptions> = { ...callShape, timeoutMs: 'any?', last: 'boolean?' }

/**
 * The signal contracts that one `receive` accepts, as pairs of key and contract. If the workflow passes an
 * object such as `{ paid, refused }`, the keys are `'paid'` and `'refused'`. If it passes a single contract,
 * the key is undefined.
 */
type Choices = readonly (readonly [key: string | undefined, contract: MessageContract<unknown>])[]

/** Creates the method `receive` for one run. */
export function receiveMethod<TTransaction>(
  scope: RunScope<TTransaction>,
  named: Named,
): (name: string, signals: unknown, options: unknown) => Promise<Received<unknown>> {
  /** The latest `receive` call for each signal name. */
  const waits = new Map<string, Call>()
  /**
   * Keeps two `receive` calls from taking the same workflow signal. This promise is pending while an aborted
   * `receive` with `last: true` takes a signal that has already arrived. Other `receive` calls await the promise.
   *
   * `last: true` marks the final `receive` for a signal name. If that call left the signal behind, it would be lost.
   */
  let taking: Promise<unknown> | undefined
  const otherWait = (signal: string, call: Call): Call | undefined => {
    const other = waits.get(signal)
    return other === undefined || other === call || scope.run.outcomes.hasDelivered(other.name)
      ? undefined
      : other
  }
  return (name, given, options) =>
    named(
      name,
      'receive',
      async (step, call) => {
        const choices = choicesOf(name, given)
        const signals = choices.map(([, contract]) => contract.name)
        const { timeoutMs, last = false } = checkOptions(name, options, shape)
        const dueAt = step.startedAt + checkTimeout(name, timeoutMs)
        for (const signal of new Set(signals)) {
          const other = otherWait(signal, call)
          // Only one `receive` may wait for a signal name at a time. A `receive` that has lost a `Promise.race` keeps
          // waiting, and would take the signal from the later call, although nothing reads its result.
          if (other !== undefined && !isAborted(other))
            throw invalidStep(
              `expected one wait for ${signal} at a time, found "${name}" while "${other.name}" still waits; instead of a race, pass timeoutMs or several signals to one receive`,
            )
          waits.set(signal, call)
        }
        const stored = scope.log.find(step.name)
        if (stored?.endedAt !== undefined)
          return { position: stored.position, value: await decode(scope, choices, stored.value) }
        const mayWait = dueAt > step.startedAt
        if (mayWait && stored === undefined && scope.job.keyRule === 'unchosen')
          throw scope.obstacles.holdUnchosenWait()
        const wait = { ...step, signals, dueAt: step.dueAt ?? dueAt }
        // The job has kept its key throughout this wait, as it does until its workflow has `onWait`. So the reply may be
        // waiting behind it. The deadline is extended only once.
        if (
          scope.job.keyRule === 'releaseKey' &&
          mayWait &&
          stored?.dueAt === dueAt &&
          dueAt <= scope.clock.now()
        ) {
          wait.dueAt = scope.clock.now() + blockedReplyMs
          await scope.log.save(wait)
        }
        if (taking !== undefined) await taking
        const signal = await awaitSignal(scope, wait, call, last)
        const outcome = await endWait(scope, choices, wait, signal)
        // With `timeoutMs: 0`, the call only checks for a signal, so finding none is not counted as a
        // timeout.
        if (signal === undefined && wait.dueAt > step.startedAt) scope.telemetry.timedOut(step.name)
        return outcome
      },
      options,
      // Runs when the call is aborted, before the abort is recorded. With `last: true`, the workflow declares that no
      // later call will receive these signals. So if such a signal has already arrived, this call receives it despite
      // the abort. Otherwise the signal would be lost, although `sendSignal` has told its sender that it was `sent`.
      async (step, call) => {
        if ((Object(options) as ReceiveOptions).last !== true) return undefined
        const choices = choicesOf(name, given)
        const signals = choices.map(([, contract]) => contract.name)
        while (!(await scope.job.closeSignals(call.name, signals)))
          await call.waitFor({ dueAt: scope.clock.now() + senderWaitMs, onAbort: 'ignore' })
        if (signals.some((signal) => otherWait(signal, call) !== undefined)) return undefined
        const taken = scope.job
          .readSignal(signals)
          .then((signal) => signal && endWait(scope, choices, { ...step, signals }, signal))
        taking = taken.catch(() => undefined)
        return taken
      },
    )
}

/** Stores the outcome of a `receive`: the signal, or the timeout if `signal` is undefined. */
async function endWait<TTransaction>(
  scope: RunScope<TTransaction>,
  choices: Choices,
  step: NewStep,
  signal: SignalRecord | undefined,
): Promise<StepOutcome<Received<unknown>>> {
  const text = signal && (await withAccepted(choices, signal.value))
  const { position, value } = await scope.log.save({
    ...step,
    endedAt: scope.clock.now(),
    ...(signal && { received: signal.position, value: text }),
  })
  if (signal !== undefined)
    scope.telemetry.received(step.name, (JSON.parse(signal.value) as StoredSignal).trace)
  return { position, value: await decode(scope, choices, value) }
}

function choicesOf(step: string, given: unknown): Choices {
  const isContract = (value: unknown): boolean =>
    typeof (Object(value) as { name?: unknown }).name === 'string'
  const choices = isContract(given) ? [[undefined, given] as const] : Object.entries(Object(given) as object)
  if (choices.length > 0 && choices.every(([, one]) => isContract(one))) return choices as Choices
  throw invalidStep(
    `expected a contract, or an object of contracts, as the signal of "${step}", found another value; declare it with defineContract`,
  )
}

/** Waits for the oldest signal that no other call has received. Returns undefined at the timeout. */
async function awaitSignal<TTransaction>(
  scope: RunScope<TTransaction>,
  step: NewStep & { readonly signals: readonly string[]; readonly dueAt: number },
  { waitFor }: Call,
  isLast: boolean,
): Promise<SignalRecord | undefined> {
  const { log, clock, job } = scope
  const read = (): Promise<SignalRecord | undefined> => job.readSignal(step.signals)
  /**
   * Returns true if an uncommitted transaction is sending a signal to this job.
   *
   * For a `receive` with `last: true`, this function also makes the job refuse further signals with the names in
   * `step.signals`. If the job kept accepting them, a signal could arrive after this last `receive` has ended, and
   * would never be read.
   */
  const awaitsSender = async (): Promise<boolean> => {
    const isOpen = isLast ? !(await job.closeSignals(step.name, step.signals)) : await job.hasSender()
    job.recordSender(isOpen)
    return isOpen
  }
  let signal = await read()
  // The store wakes the job only for the signal names that are saved with the step. The saved names are
  // missing for a new wait, and outdated if a deployment has changed which signals the call accepts.
  if (signal === undefined && log.find(step.name)?.signals?.join() !== step.signals.join())
    await log.save(step)
  for (let { dueAt } = step; signal === undefined;) {
    const isDue = await waitFor({ dueAt, polls: true })
    // Release 1.7 began such waits. A timeout would be wrong if the reply is waiting behind the job.
    if (
      isDue &&
      scope.job.keyRule === 'unchosen' &&
      step.dueAt > step.startedAt &&
      (await read()) === undefined
    )
      throw scope.obstacles.holdUnchosenWait()
    const isOver = isDue && !(await job.holdsTimeout(step.dueAt)) && !(await awaitsSender())
    signal = await read()
    if (isOver && signal === undefined) return undefined
    if (isDue) dueAt = clock.now() + senderWaitMs
  }
  await job.checkCancellation()
  await waitFor({ dueAt: 0, happenedAt: signal.sentAt })
  while (isLast && (await awaitsSender()))
    await waitFor({ dueAt: clock.now() + senderWaitMs, happenedAt: signal.sentAt })
  return signal
}

/**
 * A received signal. `accepted` records the output of the contract's schema from the time when the signal was first
 * received. `accepted.version` is the version that the contract had at that time.
 */
interface ReceivedSignal extends StoredSignal {
  readonly accepted?: Accepted & { readonly version: number }
}

/**
 * Validates a signal with its contract's schema, and records the output in the signal's field `accepted`. If decoding
 * fails, returns the signal unchanged. It is then still saved as the outcome of the `receive`, where an operator can
 * replace it.
 */
async function withAccepted(choices: Choices, text: string): Promise<string> {
  const signal = JSON.parse(text) as StoredSignal
  const [, contract] = choices.find(([, one]) => one.name === signal.name) ?? []
  if (contract?.schema === undefined) return text
  try {
    const accepted = await recordAccepted(contract, encodedOf(signal), await decodeAnew(contract, signal))
    return JSON.stringify({ ...signal, accepted: { ...accepted, version: contract.version } })
  } catch {
    return text
  }
}

async function decode<TTransaction>(
  { obstacles }: RunScope<TTransaction>,
  choices: Choices,
  value: string | undefined,
): Promise<Received<unknown>> {
  if (value === undefined) return { state: 'timedOut' }
  const signal = JSON.parse(value) as ReceivedSignal
  const { name, version } = signal
  const [key, contract] = choices.find(([, one]) => one.name === name) ?? []
  if (contract === undefined || version > contract.version) throw obstacles.needsVersion(name, version)
  const { accepted } = signal
  const payload = await decodeAnew(contract, signal).then(
    (message) => withGenerated(message, accepted ?? {}),
    async (error: unknown) => {
      const restored =
        accepted?.version === contract.version
          ? await restoreAccepted(contract, encodedOf(signal), accepted)
          : undefined
      if (restored === undefined) throw error
      return restored.message
    },
  )
  return { state: 'received', ...(key !== undefined && { signal: key }), payload }
}

async function decodeAnew(contract: MessageContract<unknown>, signal: StoredSignal): Promise<unknown> {
  return (
    await createContractRegistry([contract]).decode(signal.name, signal.version, encodedOf(signal).body)
  ).message
}

function encodedOf({ version, body }: StoredSignal): { readonly version: number; readonly body: Uint8Array } {
  return { version, body: Buffer.from(body, 'base64') }
}
