/* Decides what a release would do to one stored message. */
import { isLiteBusError, type MessageRecord, type StoredMessage } from '@litebus/core'
import type { OpenedJob, ServiceInstance } from '@litebus/core/adapter'
import { classifyFailure, errorType, defaultGroup, lineageOfRow, missingKeyOf } from '@litebus/core/internal'
import {
  createHandlerRegistry,
  isContractUnknownHere,
  type HandlerRegistry,
  cipherOf,
  decodeAccepted,
  decodeStored,
  workflowTerms,
  type Cipher,
  type DecodedRow,
} from '@litebus/processing/internal'
import type { HandlerGroup } from '../../../plan/groups.ts'
import type { BusPlan } from '../../../plan/plan.ts'
import { hasExemptSteps } from '../log/expected-steps.ts'
import { decryptSteps } from '../log/open-job.ts'
import { keyRuleOf, unchosenWait } from '../scope/ordering-key.ts'
import { dryRun, type DryRun } from './dry-run.ts'
import {
  afterGuess,
  cannotBeDecoded,
  fails,
  hasNoWorkflow,
  hasOtherCount,
  isRenamed,
  omitsStep,
  problems,
  throws,
  waits,
  withoutMiddleware,
  type Verdict,
} from './verdicts.ts'

type Group<TTransaction> = HandlerGroup<TTransaction> & { readonly registry: HandlerRegistry<TTransaction> }

/**
 * Returns the function that judges the messages of one store. It returns undefined for a message that is not the job of
 * a workflow, and rejects if an encryption key is missing. `instances` are the running ones, which have the old release.
 */
export function createJudge<TTransaction>(
  plan: BusPlan<TTransaction>,
  instances: readonly ServiceInstance[],
  { runsMiddleware, endsEarly }: { readonly runsMiddleware: boolean; readonly endsEarly: boolean },
): (record: MessageRecord, job: OpenedJob | undefined) => Promise<Verdict | undefined> {
  const cipher = cipherOf(plan.options.encryption)
  const groups = plan.groups
    .filter(({ handlers }) => handlers.length > 0)
    .map((group) => ({ ...group, registry: createHandlerRegistry(group.handlers) }))
  const deployed = Map.groupBy(
    instances.flatMap(({ workflows = [] }) => workflows),
    ({ group, contract }) => `${group} ${contract}`,
  )

  return async (record, job) => {
    const { message } = record
    const { contractName: name, contractVersion: version, group: stored = defaultGroup } = message
    const group = groupOf(message, groups)
    const formerNames = deployed.get(`${stored} ${name}`)?.map((workflow) => workflow.name) ?? []
    const hasBegun =
      job !== undefined && (job.isWorkflow || job.steps.some(({ kind }) => kind !== 'correction'))
    if (!hasBegun && !awaitsWorkflow(message, group, formerNames.length > 0)) return undefined
    if (job === undefined) return problems.gone
    if (group === undefined) return hasNoWorkflow(version)

    let opened: Awaited<ReturnType<typeof decrypt>>
    try {
      opened = await decrypt(message, job, group, cipher)
    } catch (error) {
      if (missingKeyOf(error) !== undefined || isLiteBusError(error, 'OPTIONS_INVALID')) throw error
      if (hasFailedWith(record, classifyFailure(error, group.options.classifier).code))
        return hasBegun ? problems.failsAlready : 'notBegun'
      if (isContractUnknownHere(error)) return hasNoWorkflow(version)
      return isLiteBusError(error, 'PAYLOAD_INVALID')
        ? problems.refusedPayload
        : cannotBeDecoded(errorType(error))
    }
    // The function of such a job is not called, because its code outside steps has never run.
    if (!hasBegun) return 'notBegun'

    const { contract } = opened.row
    const handler = group.registry.find(contract.name, contract.version)
    // A wrapper that has dropped `acceptsSteps` stores steps without a `writer`, and can still continue them.
    if (
      handler.acceptsSteps !== true &&
      (job.isWorkflow || job.steps.some(({ writer }) => writer !== undefined))
    )
      return hasNoWorkflow(version)
    const [formerName] = formerNames
    if (formerName !== undefined && !formerNames.includes(handler.name))
      return isRenamed(formerName, handler.name)
    const terms = workflowTerms.get(handler.handle)
    if (terms === undefined) return problems.wrapped
    const awaitsSignal = job.steps.some(
      ({ signals, endedAt }) => signals !== undefined && endedAt === undefined,
    )
    if (awaitsSignal && keyRuleOf(terms, message.orderingKey, job.isKeyReleased) === 'unchosen')
      return waits(unchosenWait)
    const { middleware } = plan.options
    const run = await dryRun(
      plan,
      { ...opened, record, handler },
      runsMiddleware ? middleware : [],
      endsEarly,
    )
    if (typeof run === 'string') return problems[run]
    const verdict = verdictOf(run, record, job, group)
    if (typeof verdict === 'string' || verdict.severity !== 'conflict') return verdict
    const found = middleware.length > 0 && !runsMiddleware ? withoutMiddleware(verdict) : verdict
    return run.hasGuessed ? afterGuess(found) : found
  }

  /** Whether a message that has not begun is meant for a workflow, in this release or in the deployed one. */
  function awaitsWorkflow(
    { contractName: name, contractVersion: version, group: stored = defaultGroup }: StoredMessage,
    group: Group<TTransaction> | undefined,
    wasWorkflow: boolean,
  ): boolean {
    if (group === undefined)
      return wasWorkflow && plan.groups.find((one) => one.name === stored)?.unsubscribes(name) !== true
    return (
      group.handlers.some(({ contract, acceptsSteps }) => contract.name === name && acceptsSteps === true) &&
      !group.ignoredVersions.some((one) => one.name === name && one.version === version)
    )
  }
}

/** Finds the group that would run a message: its own, one to which its handler has moved, or the one before a move. */
function groupOf<TTransaction>(
  message: StoredMessage,
  groups: readonly Group<TTransaction>[],
): Group<TTransaction> | undefined {
  const { contractName, group: stored = defaultGroup } = message
  const handling = groups.filter(({ handlers }) =>
    handlers.some(({ contract }) => contract.name === contractName),
  )
  return (
    handling.find(({ name }) => name === stored) ??
    handling.find(({ movedFrom }) => movedFrom === stored) ??
    handling.find(({ name }) => name === lineageOfRow(message))
  )
}

/**
 * Decodes the payload as a worker does, and decrypts the values of the job. The engine would only postpone a job whose
 * key is missing, whereas the check has to fail.
 */
async function decrypt<TTransaction>(
  message: StoredMessage,
  job: OpenedJob,
  { registry: { contracts } }: Group<TTransaction>,
  cipher: Cipher,
): Promise<{ readonly row: DecodedRow; readonly job: OpenedJob }> {
  // A worker waits only briefly for a key, because it can try again later. These calls wait for a slow key provider.
  await cipher.keyFor(message.tenantId)
  await cipher.decryptMessage(message)
  const accepted = job.accepted && {
    ...job.accepted,
    value: await cipher.decryptText('step', job.accepted.value),
  }
  const decrypted = { ...job, accepted, steps: await decryptSteps(job.steps, cipher, 'full') }
  try {
    return { row: await decodeStored(message, contracts, cipher), job: decrypted }
  } catch (error) {
    const readAccepted = () => Promise.resolve(accepted)
    const row = isLiteBusError(error, 'PAYLOAD_INVALID')
      ? await decodeAccepted(message, contracts, cipher, { readAccepted })
      : undefined
    if (row === undefined) throw error
    return { row, job: decrypted }
  }
}

function verdictOf<TTransaction>(
  { end, change, after, resized }: DryRun,
  record: MessageRecord,
  job: OpenedJob,
  { options: { classifier } }: Group<TTransaction>,
): Verdict {
  if (end.kind === 'held')
    return end.hold.kind === 'changedWorkflow' && change !== undefined
      ? omitsStep(change, true)
      : waits(end.hold)
  if (end.kind !== 'continues') {
    const code = end.kind === 'throws' ? classifyFailure(end.error, classifier).code : end.code
    // A failure that the job has already had is not the fault of the release. But only a dead letter is sure to have
    // stopped there. Any other job may have got past that failure, and the new release would then cut it short.
    if (!hasFailedWith(record, code) || (change !== undefined && record.state !== 'parked'))
      return end.kind === 'throws' ? throws(errorType(end.error), after) : fails(code, after, end.reason)
    if (change !== undefined) return problems.failsAlready
  }
  if (change !== undefined) return omitsStep(change, false)
  if (hasExemptSteps(job)) return problems.repaired
  if (job.steps.some(({ kind, writer }) => kind !== 'correction' && writer !== 'workflow'))
    return problems.resumable
  return resized === undefined ? 'fits' : hasOtherCount(resized)
}

function hasFailedWith({ failures }: MessageRecord, code: string): boolean {
  return failures.at(-1)?.code === code
}
