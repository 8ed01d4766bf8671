import { ArgumentError, InvalidOperationError, uuidV7, type MessageContract } from '@litebus/core'
import { createContractRegistry, liteBusNamespace, uuidV5, type NewSignal } from '@litebus/core/adapter'
import { isEncrypted, isUnfinished, readJobs } from '@litebus/core/internal'
import { readRequest } from '../arguments.ts'
import { jsonFault } from '../correction.ts'
import { operationsOf } from '../operations.ts'
import { readOptions, type Context } from '../options.ts'
import { withPartitionFanOut } from '../partitions/coverage.ts'
import { inEachStore } from '../partitions/each-store.ts'
import type { ActionApproval, ActionResult, ServiceOperationsOptions } from '../service-types.ts'
import { subjectOf } from '../subject.ts'

const maxBodyBytes = 1_048_576
/** The least that any bus allows. */
const limits = { count: 1000, bytes: 16 * maxBodyBytes }

/** A signal for a workflow that waits for it. */
export interface SignalRequest {
  /** The id of the job. */
  readonly id: string
  /** The name of the signal's contract. */
  readonly signal: string
  /** Its version. @defaultValue the latest in `contracts`; required without one */
  readonly version?: number | undefined
  /** Its serialized payload, of up to 1 MiB. */
  readonly body: Uint8Array | string
  /** The step that must still be waiting, such as that of a preview. @defaultValue any */
  readonly step?: string | undefined
  /** Also sends it to a dead letter, which keeps it for its redrive. No step has to wait for it then. @defaultValue false */
  readonly keepIfFailed?: boolean | undefined
}

/** Sends signals by hand. A user interface must require a permission of its own for this. */
export interface Signals {
  /** Validates a signal, and names the step that would receive it. That is empty if a dead letter keeps it for a later one. */
  preview(request: SignalRequest): Promise<ActionResult & { readonly countedAt: Date; readonly step: string }>
  /**
   * Stores the signal, and audits it without its payload. A repeat for the same wait has the count 0.
   *
   * @throws InvalidOperationError if no step waits for it, or the redrive guard refuses.
   */
  act(request: SignalRequest, approval: ActionApproval): Promise<ActionResult>
}

/**
 * Creates the signals of one service. Its `contracts` validate their payloads.
 *
 * @throws OptionsError naming every fault.
 */
export function createSignals({ contracts = [], ...options }: ServiceOperationsOptions): Signals {
  const signals = withPartitionFanOut(readOptions(options), (context) => {
    const operations = operationsOf(context)
    return { ...operations, ...signalsOf(context, contracts, () => operations.redriveRefusal()) }
  })
  return { preview: (request) => signals.preview(request), act: (...given) => signals.act(...given) }
}

function signalsOf(
  context: Context,
  contracts: readonly MessageContract<unknown>[],
  refusalOf: () => Promise<string | undefined>,
): Signals {
  const prepare = async (given: SignalRequest) => {
    const request = readRequest('signal', given)
    const { id, signal: name } = request
    const [target, other] = (await inEachStore(context, (one) => findWait(one, request))).flatMap(
      (one) => one ?? [],
    )
    if (target === undefined || other !== undefined)
      throw new InvalidOperationError(
        `expected one job ${id} that waits for the signal ${name}, found ${other ? 'several: select a partition' : 'none: litebus show lists what it waits for. For a dead letter, pass keepIfFailed (--keep-if-failed)'}`,
      )
    const { message, wait, work, isDead } = target
    const known = contracts.filter((one) => one.name === name)
    const text = await encode(request, known)
    const key = await context.cipher.keyFor(message.tenantId)
    if (key === undefined && isEncrypted(message.body))
      throw new InvalidOperationError(
        'expected a current encryption key, since the job is encrypted, found none: pass encryption (--encryption)',
      )
    const signal: NewSignal = {
      id: uuidV5(liteBusNamespace, JSON.stringify(['operator', wait.name || name, wait.startedAt])),
      jobId: message.id,
      jobName: message.contractName,
      tenantId: message.tenantId,
      name,
      value: key?.encrypt('step', text) ?? text,
      limits,
      keepIfFailed: request.keepIfFailed,
    }
    const notes = [
      isDead
        ? `The dead letter of ${message.contractName} keeps ${name}, and can receive it after a redrive. This cannot be undone.`
        : `The step "${wait.name}" of ${message.contractName} receives ${name}, and the workflow continues. This cannot be undone.`,
      ...(known.length > 0
        ? []
        : [
            `Only the JSON syntax was checked. If the payload or version does not fit ${name}, the workflow cannot continue.`,
          ]),
    ]
    return { signal, work, notes, step: wait.name }
  }
  return {
    async preview(request) {
      const { notes, step } = await prepare(request)
      const refusal = await refusalOf()
      if (refusal !== undefined) notes.push(`It would be refused: ${refusal}.`)
      return { count: 1, countedAt: new Date(context.clock.now()), step, notes }
    },
    async act(request, approval) {
      const { actor, reason, limit } = readRequest('approval', approval)
      const refusal = await refusalOf()
      if (refusal !== undefined) throw new InvalidOperationError(`${refusal}. Nothing was changed`)
      const { signal, work, notes, step } = await prepare(request)
      if (limit === 0) return { count: 0, notes }
      const subject = subjectOf({ signal: signal.name, step })
      const outcome = await work?.signal?.(signal, { actor, reason, subject, actionId: uuidV7() })
      if (outcome === undefined || outcome === 'full')
        throw new InvalidOperationError(
          `expected to store the signal, found ${outcome ? 'that the job has too many: cancel it, and send a new one' : 'an older storage: update its package'}. Nothing was changed`,
        )
      return { count: Number(outcome === 'sent'), notes }
    },
  }
}

async function findWait(
  { storage: { inbox }, store: { work }, reads }: Context,
  { id, signal, step, keepIfFailed }: SignalRequest,
) {
  const [job] = inbox.jobs ? (await readJobs(inbox.jobs, [id.toLowerCase()])).values() : []
  const isDead = keepIfFailed === true && job?.state === 'parked'
  if (job === undefined || !(isDead || isUnfinished(job))) return undefined
  const wait =
    (await reads.steps('inbox', job.id)).find(
      ({ name, endedAt, signals }) =>
        endedAt === undefined && name === (step ?? name) && signals?.includes(signal),
    ) ?? (isDead && !step ? { name: '', startedAt: job.failure?.at.getTime() } : undefined)
  const record = await inbox.get(job.id)
  return wait && record && { message: record.message, wait, work, isDead }
}

/** The value of a signal, as a workflow reads it. */
async function encode(request: SignalRequest, known: readonly MessageContract<unknown>[]): Promise<string> {
  const { signal: name, version = Math.max(0, ...known.map((one) => one.version)) } = request
  if (version === 0)
    throw new ArgumentError(
      `expected the version of ${name}, found none: pass version (--signal-version), or its contract in contracts (--contracts)`,
    )
  const body: unknown = typeof request.body === 'string' ? Buffer.from(request.body) : request.body
  if (!(body instanceof Uint8Array) || body.byteLength > maxBodyBytes)
    throw new ArgumentError(
      `expected body to be text or bytes, at most ${String(maxBodyBytes)} bytes long, found something else`,
    )
  const fault = known.length > 0 ? undefined : jsonFault(body)
  if (fault !== undefined)
    throw new ArgumentError(
      `expected a body in JSON, found ${fault}: fix its syntax or, for another format, pass ${name} in contracts`,
    )
  if (known.length > 0) await createContractRegistry(known).decode(name, version, body)
  return JSON.stringify({ name, version, body: Buffer.from(body).toString('base64') })
}
