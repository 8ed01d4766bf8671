/* Makes sure that no operation presents a part of a service as the whole. */
import { InvalidOperationError, StoreUnavailableError } from '@litebus/core'
import { errorType } from '@litebus/core/internal'
import type { Redrive } from '@litebus/redrive'
import { isChangeOfLimits } from '../limit-changes.ts'
import type { Context, Partitioned } from '../options.ts'
import type { Operations } from '../operations-type.ts'
import { optionIn } from '../notes/words.ts'

type Method = (...given: unknown[]) => Promise<unknown>
/** Runs a method. `call` does so on the operations that it gets. */
type Around = (
  name: Name,
  call: (operations: Operations) => Promise<unknown>,
  given: readonly unknown[],
) => Promise<unknown>

type Name = keyof Operations | `deadLetters.${keyof Redrive}`

/** The changes that depend on what they read. */
const planned: Name[] = ['act', 'erase', 'replay', 'resumeReplay', 'deadLetters.execute', 'deadLetters.purge']

/** Those changes, and their dry runs. They reject if a partition is unavailable. */
const strict = new Set<Name>([
  ...planned,
  'preview',
  'effectsOf',
  'previewErasure',
  'planReplay',
  'deadLetters.plan',
])

/** Builds operations whose calls reach all partitions, or refuse a store that is only one of several. */
export function withPartitionFanOut(context: Context, build: (context: Context) => Operations): Operations {
  const operations = build(context)
  const around = context.partitioned
    ? acrossPartitions(context, context.partitioned, build)
    : onSingleStore(context, operations)
  return withEachCall(operations, around)
}

/** A copy of some operations in which each method goes through `around`. */
export function withEachCall(operations: Operations, around: Around): Operations {
  const wrap = <TPart extends object>(partOf: (whole: Operations) => TPart, prefix = ''): TPart => {
    const wrapped = Object.keys(partOf(operations)).map((name): [string, Method] => [
      name,
      (...given) =>
        around(
          (prefix + name) as Name,
          (target) => (partOf(target)[name as keyof TPart] as Method)(...given),
          given,
        ),
    ])
    return Object.fromEntries(wrapped) as TPart
  }
  return { ...wrap((whole) => whole), deadLetters: wrap(({ deadLetters }) => deadLetters, 'deadLetters.') }
}

/** Each call gets a context of its own, which collects the partitions that its reads have left out. */
function acrossPartitions(
  { logger }: Context,
  partitioned: Partitioned,
  build: (context: Context) => Operations,
): Around {
  const report =
    partitioned.reach.onUnavailable ??
    ((partition, error) => {
      logger.warn('a partition is unavailable: the result covers only the others', {
        partition,
        errorType: errorType(error),
      })
    })
  return async (name, call, [request]) => {
    const missing = new Set<string>()
    const onUnavailable = (partition: string, error: Error): void => {
      if (missing.size < missing.add(partition).size) report(partition, error)
    }
    const reach = { isStrict: strict.has(name) && !isChangeOfLimits(request), onUnavailable }
    // The other changes always write, so each partition's own commit waits, and a silent partition delays no other.
    // An erasure covers all partitions, even if the operator has chosen one.
    if (changes.has(name) && reach.isStrict)
      await partitioned
        .with({ ...reach, ...(name === 'erase' && { only: undefined }) })
        .store.awaitStandby?.()
    const result = await call(build(partitioned.with(reach)))
    if (missing.size === 0) return result
    const unavailablePartitions = [...missing].sort()
    if (result === undefined && name === 'message')
      throw new StoreUnavailableError(
        `Could not search everywhere for the message, because partition ${unavailablePartitions.join(', ')} is unavailable. No other partition has it`,
      )
    const isPage = typeof result === 'object' && result !== null && 'items' in result
    return isPage || name === 'overview' ? { ...(result as object), unavailablePartitions } : result
  }
}

/**
 * The methods that change a store, and need its schema.
 *
 * On a single store, each of them first waits until a synchronous standby has all that the store shows. A repeated call may find its work done and
 * write nothing, although a failover could still undo that work. A wait after the call would turn a change that has committed
 * into an error if the database became unavailable in between.
 */
export const changes: ReadonlySet<Name> = new Set<Name>([
  ...planned,
  'pause',
  'resume',
  'setLimits',
  'resetLimits',
  'acknowledge',
])

/**
 * A store can become a partition at any time, and notices that in the statements of a call. The check therefore follows
 * each call. It costs a store that is no partition nothing, except one statement before a change after idle time.
 */
function onSingleStore({ storage: { inbox }, store, words }: Context, operations: Operations): Around {
  const check = async ({ beforeChange = false, mayFail = false }): Promise<void> => {
    const { partition: record } = inbox
    const place = await (record?.readIfSeen?.({ beforeChange }) ?? record?.read())?.catch(
      (error: unknown) => {
        if (!mayFail) throw error
      },
    )
    if (place !== undefined && place.partitions.length > 1)
      throw new InvalidOperationError(
        `expected all partitions of the service (${place.partitions.join(', ')}), found only the database of partition ${place.name}: use the partitioned storage${optionIn(words, 'storage')}`,
      )
  }
  return async (name, call) => {
    // Its answer is about the role in this database, and not about the service.
    if (name === 'redriveRefusal') return call(operations)
    // `doctor` has to work on an unreachable database, and a change that has committed has not failed.
    const [isDoctor, isChange] = [name === 'doctor', changes.has(name)]
    await check({ beforeChange: isChange, mayFail: isDoctor })
    if (isChange) await store.awaitStandby?.()
    // The refusal also explains an error, such as a message that was not found.
    return call(operations).finally(() => check({ mayFail: isDoctor || isChange }))
  }
}
