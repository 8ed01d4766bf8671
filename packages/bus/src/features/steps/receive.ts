import type { MessageContract } from '@litebus/core'
import { createContractRegistry, type SignalRecord, type StepRecord } from '@litebus/core/adapter'
import { checkOptions, checkTimeout } from './arguments.ts'
import type { Named } from './methods.ts'
import { invalidStep } from './run-end.ts'
import type { WaitFor } from './run.ts'
import type { StoredSignal } from './send-signal.ts'
import type { NewStep } from './step-log.ts'
import type { WorkflowParts } from './workflow-rules.ts'
import type { Received } from './workflow-types.ts'

/** A timeout is put off by this time while a sender has not committed, or may be in the backlog of an outage. */
const senderWaitMs = 1000

/** The contracts of a wait, each with the key under which it was given. */
type Choices = readonly (readonly [key: string | undefined, contract: MessageContract<unknown>])[]

/** Creates the method `receive` for one run. */
export function receiveMethod<TTransaction>(
  parts: WorkflowParts<TTransaction>,
  named: Named,
): (name: string, signals: unknown, options: unknown) => Promise<Received<unknown>> {
  /** The latest wait for each signal. */
  const waits = new Map<string, string>()
  return (name, given, options) =>
    named(name, 'sleep', async (step, waitFor) => {
      const choices = choicesOf(name, given)
      const signals = choices.map(([, contract]) => contract.name)
      const timeoutMs = checkTimeout(
        name,
        checkOptions<{ timeoutMs?: number }>(name, options, { timeoutMs: 'any?' }).timeoutMs,
      )
      for (const signal of new Set(signals)) {
        const other = waits.get(signal)
        // The earlier wait would take the signal, even if it has lost a race and nothing reads it.
        if (other !== undefined && !parts.run.hasDelivered(other))
          throw invalidStep(
            `expected one wait for ${signal} at a time, found "${name}" while "${other}" still waits; instead of a race, pass timeoutMs or several signals to one receive`,
          )
        waits.set(signal, step.name)
      }
      const stored = parts.log.find(step.name)
      const wait = { ...step, signals, dueAt: step.dueAt ?? step.startedAt + timeoutMs }
      const { position, value } =
        stored?.endedAt === undefined ? await awaitSignal(parts, wait, waitFor) : stored
      return { position, value: await decode(parts, choices, value) }
    })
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

/** Ends the step with the oldest signal that no other has received, or else at its timeout. */
async function awaitSignal<TTransaction>(
  { id, log, clock, cipher, workflows, holdsTimeout, reach }: WorkflowParts<TTransaction>,
  step: NewStep & { readonly signals: readonly string[]; readonly dueAt: number },
  waitFor: WaitFor,
): Promise<StepRecord> {
  const read = async (): Promise<SignalRecord | undefined> =>
    (await reach(workflows.readSignals(id, { names: step.signals, limit: 1 })))[0]
  let signal = await read()
  // A release may have changed the signals, by which the store decides on wake-ups.
  if (signal === undefined && log.find(step.name)?.signals?.join() !== step.signals.join())
    await log.save(step)
  for (let { dueAt } = step; signal === undefined;) {
    const isDue = await waitFor({ dueAt, polls: true })
    const isOver =
      isDue && !(await reach(holdsTimeout(id, step.dueAt))) && !(await reach(workflows.hasSender(id)))
    signal = await read()
    if (isOver && signal === undefined) return log.save({ ...step, endedAt: clock.now() })
    if (isDue) dueAt = clock.now() + senderWaitMs
  }
  const value = await reach(cipher.decryptText('step', signal.value, 'brief'))
  await waitFor({ dueAt: 0, happenedAt: signal.sentAt })
  return log.save({ ...step, endedAt: clock.now(), received: signal.position, value })
}

async function decode<TTransaction>(
  { needsVersion }: WorkflowParts<TTransaction>,
  choices: Choices,
  value: string | undefined,
): Promise<Received<unknown>> {
  if (value === undefined) return { state: 'timedOut' }
  const { name, version, body } = JSON.parse(value) as StoredSignal
  const [key, contract] = choices.find(([, one]) => one.name === name) ?? []
  if (contract === undefined || version > contract.version) throw needsVersion(name, version)
  const { message } = await createContractRegistry([contract]).decode(
    name,
    version,
    Buffer.from(body, 'base64'),
  )
  return { state: 'received', ...(key !== undefined && { signal: key }), payload: message }
}
