import { ArgumentError, InvalidOperationError, type MessageContract } from '@litebus/core'
import type { NewSignal, WorkStore } from '@litebus/core/adapter'
import { uuidV7, liteBusNamespace, uuidV5, isEncrypted } from '@litebus/core/internal'
import { isUnfinished, readJobs } from '@litebus/processing/internal'
import { readRequest } from '../arguments.ts'
import { checkPayload } from '../correction.ts'
import { noteOnOmitted, noteOnSteps, tally } from '../families/notes.ts'
import type { Planner } from '../actions/types.ts'
import type { Context, StoreContext } from '../options.ts'
import { inEachStore } from '../partitions/each-store.ts'
import { describeUnselected, select } from '../selection/select-messages.ts'
import type { MessageSelection } from '../service-types.ts'
import { subjectOf } from '../subject.ts'
import { throwRefusal, unmatchedOf, withRefusal } from '../plans.ts'

/** Each costs a few statements. */
const maxJobs = 10_000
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
  /** Its serialized payload, of up to 1 MiB. A preview without it only finds the workflows. */
  readonly body?: Uint8Array | string | undefined
  /** The step that must still be waiting, such as that of a preview. @defaultValue any */
  readonly step?: string
  /** Also sends it to a dead letter, which keeps it for its redrive. No step has to wait for it then. @defaultValue false */
  readonly keepIfFailed?: boolean | undefined
}

/** The same signal for each selected workflow that waits for it. As in `messages`, `step` is their current step. */
export interface SignalSelection extends MessageSelection, Omit<SignalRequest, 'id' | 'step'> {}

/** A job that can take the signal. */
interface Target {
  readonly job: Pick<NewSignal, 'jobId' | 'jobName' | 'tenantId'>
  readonly isEncrypted: boolean
  readonly isDead: boolean
  readonly wait: { readonly name: string; readonly startedAt: number | undefined }
  readonly work: WorkStore
}

interface Targets {
  readonly targets: readonly Target[]
  readonly notes: readonly string[]
}

/** Stores each signal in its own transaction, and audits it without its payload. A repeat for the same wait has the count 0. */
export function signalsOf(
  context: Context,
  refusalOf: () => Promise<string | undefined>,
): Planner<SignalRequest | SignalSelection> {
  const prepare = async (given: SignalRequest | SignalSelection, isPreview: boolean, storedBy?: Date) => {
    const request = 'id' in given ? readRequest('signal', given) : readRequest('signals', given)
    const { signal: name } = request
    const countedAt = storedBy ?? new Date((await context.timers.state()).now)
    const { targets, notes: omissions } = await ('id' in request
      ? onlyTarget(context, request)
      : selectedTargets(context, request, countedAt))
    const known = context.contracts.filter((one) => one.name === name)
    const isDraft = isPreview && request.body === undefined
    const { text, warnings } = isDraft ? { text: '', warnings: [] } : await encode(request, known)
    const keyOf = async (target: Target) => {
      const key = await context.cipher.keyFor(target.job.tenantId)
      if (key !== undefined || !target.isEncrypted) return key
      throw new InvalidOperationError(
        'expected a current encryption key, since the job is encrypted, found none: pass encryption (--encryption)',
      )
    }
    for (const target of targets) await keyOf(target)
    const signalFor = async (target: Target): Promise<NewSignal> => ({
      ...target.job,
      id: uuidV5(
        liteBusNamespace,
        JSON.stringify(['operator', target.wait.name || name, target.wait.startedAt]),
      ),
      name,
      value: (await keyOf(target))?.encrypt('step', text) ?? text,
      limits,
      keepIfFailed: request.keepIfFailed,
    })
    const notes = [...describeTargets(targets, name), ...omissions, ...warnings]
    if (known.length === 0 && !isDraft)
      notes.push(
        `Only the JSON syntax was checked. If the payload or version does not fit ${name}, the workflow cannot continue.`,
      )
    const unmatched = unmatchedOf(
      'id' in request ? [] : request.ids,
      targets.map(({ job }) => job.jobId),
    )
    return { targets, signalFor, notes, countedAt, unmatched }
  }
  return {
    async preview(request) {
      const { targets, notes, countedAt, unmatched } = await prepare(request, true)
      const [step = '', other] = new Set(targets.map(({ wait }) => wait.name))
      return {
        count: targets.length,
        countedAt,
        step: other === undefined ? step : '',
        ...unmatched,
        ...withRefusal(notes, await refusalOf()),
      }
    },
    async act(request, approval) {
      const { actor, reason, limit = Infinity, storedBy } = readRequest('approval', approval)
      throwRefusal(await refusalOf())
      const { targets, signalFor, notes } = await prepare(request, false, storedBy)
      const actionId = uuidV7()
      let [count, full] = [0, 0]
      for (const target of targets) {
        if (count === limit) break
        const subject = subjectOf(
          'id' in request ? { signal: request.signal, step: target.wait.name } : request,
        )
        const outcome = await target.work.signal(await signalFor(target), {
          actor,
          reason,
          subject,
          actionId,
        })
        if (outcome === 'full' && 'id' in request)
          throw new InvalidOperationError(
            'expected to store the signal, found that the job has too many: cancel it, and send a new one. Nothing was changed',
          )
        count += Number(outcome === 'sent')
        full += Number(outcome === 'full')
      }
      return { count, notes: [...notes, ...noteOnOmitted(full, 'they have too many signals')] }
    },
  }
}

async function onlyTarget(context: Context, request: SignalRequest): Promise<Targets> {
  const targets = (await inEachStore(context, (one) => findWait(one, request))).flatMap((one) => one ?? [])
  if (targets.length === 1) return { targets, notes: [] }
  throw new InvalidOperationError(
    `expected one job ${request.id} that waits for the signal ${request.signal}, found ${targets.length > 1 ? 'several: select a partition' : 'none: litebus show lists what it waits for. For a dead letter, pass keepIfFailed (--keep-if-failed)'}`,
  )
}

async function selectedTargets(
  context: Context,
  request: SignalSelection,
  countedAt: Date,
): Promise<Targets> {
  const { ids, group, contract, signal, keepIfFailed } = request
  if ((ids ?? group ?? contract) === undefined)
    throw new ArgumentError(
      'expected ids, a group or a contract for a signal, found none: name the workflows that wait for it',
    )
  const found = await inEachStore(context, async (store) => {
    const selected = await select(store, request, ({ createdAt }) => createdAt <= countedAt)
    const jobs = selected.batches.flat()
    if (jobs.length > maxJobs)
      throw new InvalidOperationError(
        `expected at most ${String(maxJobs)} messages for a signal, found ${String(jobs.length)}: select a step or a shorter period`,
      )
    const targets: Target[] = []
    for (const id of jobs) {
      const target = await findWait(store, { id, signal, keepIfFailed })
      // A row that has moved or was rerun leads to another, which the selection may not have.
      if (target?.job.jobId === id) targets.push(target)
    }
    return { ...selected, targets, others: jobs.length - targets.length }
  })
  return {
    targets: found.flatMap(({ targets }) => targets),
    notes: [
      ...noteOnOmitted(
        found.reduce((sum, { others }) => sum + others, 0),
        `they do not wait for ${signal}${keepIfFailed === true ? '' : '. For dead letters, pass keepIfFailed (--keep-if-failed)'}`,
      ),
      ...describeUnselected(found),
    ],
  }
}

async function findWait(
  { storage: { inbox }, work }: StoreContext,
  { id, signal, step, keepIfFailed }: Omit<SignalRequest, 'body'>,
): Promise<Target | undefined> {
  const [job] = (await readJobs(inbox.jobs, [id.toLowerCase()])).values()
  const isDead = keepIfFailed === true && job?.state === 'parked'
  if (job === undefined || !(isDead || isUnfinished(job))) return undefined
  const wait =
    (await inbox.steps.read(job.id)).find(
      ({ name, endedAt, signals }) =>
        endedAt === undefined && name === (step ?? name) && signals?.includes(signal),
    ) ?? (isDead && !step ? { name: '', startedAt: job.failure?.at.getTime() } : undefined)
  const message = wait && (await inbox.get(job.id))?.message
  if (wait === undefined || message === undefined) return undefined
  return {
    job: { jobId: message.id, jobName: message.contractName, tenantId: message.tenantId },
    isEncrypted: isEncrypted(message.body),
    isDead,
    wait: { name: wait.name, startedAt: wait.startedAt },
    work,
  }
}

function describeTargets(targets: readonly Target[], signal: string): string[] {
  const dead = targets.filter(({ isDead }) => isDead).map(({ job }) => job.jobName)
  return [
    ...noteOnSteps(
      `Steps that receive ${signal}`,
      targets.filter(({ isDead }) => !isDead).map(({ wait }) => wait),
      'Their workflows continue. This cannot be undone.',
    ),
    ...(dead.length === 0
      ? []
      : [`Dead letters that keep ${signal} for a redrive: ${tally(dead)}. This cannot be undone.`]),
  ]
}

/** The value of a signal, as a workflow reads it. */
async function encode(
  request: Omit<SignalRequest, 'id'>,
  known: readonly MessageContract<unknown>[],
): Promise<{ readonly text: string; readonly warnings: readonly string[] }> {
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
  const { body: checked, warnings } = await checkPayload(known, { name, version }, body)
  return { text: JSON.stringify({ name, version, body: Buffer.from(checked).toString('base64') }), warnings }
}
