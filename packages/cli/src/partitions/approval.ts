import type { ActionNote } from '@litebus/core/adapter'
import { uuidV7 } from '@litebus/core/internal'
import { createOperations } from '@litebus/operations'
import { confirmCount, approvalOf } from '../confirmation.ts'
import type { ActionOptions } from '../operations/perform.ts'
import { credentialsOf, type Settings } from '../settings.ts'
import { plain, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'
import { storeOf, type PartitionedStorage } from './storage.ts'

/** One run of a `partitions` command. */
export interface PartitionCommandContext extends Pick<PartitionedStorage, 'partitions'> {
  readonly settings: Settings
  readonly terminal: Terminal
  readonly json: boolean
  readonly options: ActionOptions & { readonly lost?: boolean }
}

interface Change {
  /** The partitions that it writes to. */
  readonly writesTo: readonly string[]
  /** What would happen, as a sentence. */
  readonly intent: string
  /** The number to confirm. */
  readonly count: number
  readonly subject: string
}

/** Applies the guard of a purge: an operator's role, a reason and a confirmed count. Returns the note for the audit, unless this is a dry run. */
export async function approve(run: PartitionCommandContext, change: Change): Promise<ActionNote | undefined> {
  const { terminal, options } = run
  const { writesTo, intent, count, subject } = change
  terminal.err(plain(intent))
  const refusal = (await Promise.all(writesTo.map((name) => refusalIn(run, name)))).find(Boolean)
  if (options.dryRun === true) {
    if (refusal !== undefined) terminal.err(plain(`It would be refused: ${refusal}.`))
    return undefined
  }
  if (refusal !== undefined) throw new UsageError(`${refusal}. Nothing was changed`)
  const approval = approvalOf(run)
  await confirmCount(run, count)
  return { ...approval, subject, actionId: uuidV7() }
}

/** Each store is asked on its own, since the view of all leaves out a copy. */
async function refusalIn(
  { partitions, settings }: PartitionCommandContext,
  name: string,
): Promise<string | undefined> {
  const storage = storeOf(partitions, name)
  const options = credentialsOf(settings)
  // The usual advice, to start the service, would spoil a split.
  if (options.credentials === undefined && (await storage.operations.instances()).length === 0)
    return `expected the application's database user in partition ${name}, found no running instance that reports it: pass --application USER`
  const refusal = await createOperations({ storage, ...options }).redriveRefusal()
  return refusal && `in partition ${name}, ${refusal}`
}
