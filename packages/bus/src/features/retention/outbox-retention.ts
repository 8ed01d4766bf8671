import type { Logger, RetentionRequest } from '@litebus/core'
import { errorFields, readRetention, sleep } from '@litebus/core/adapter'
import type { Feature } from '../../feature.ts'
import {
  retentionChores,
  retentionPart,
  storeLoop,
  type RetentionLoop,
} from '../../lifecycle/retention-part.ts'
import type { BusPlan } from '../../plan.ts'

/** The name under which the times are noted. No stream can have it. */
const stream = 'litebus:outbox'
const facts = ['retentionMs', 'dedupRetentionMs'] as const
const forever = Number.MAX_SAFE_INTEGER
/** A note expires, since the option may have been removed. */
const noteMs = { valid: 30 * 86_400_000, renewal: 3_600_000, retry: 60_000 }

/** A bus that sets `relay.retention` records it. One that does not, such as a script, keeps messages at least that long. */
export function createOutboxRetention<TTransaction>(
  plan: BusPlan<TTransaction>,
  logger: Logger,
): Feature<TTransaction> {
  const { transport, relay = {} } = plan.options
  if (transport === undefined || (plan.routed.length === 0 && plan.topology === undefined)) return {}
  return 'retention' in relay ? recording(plan, logger, relay.retention) : following(plan, logger)
}

/** Outside a drain, the relay does the deleting. */
function recording<TTransaction>(
  { storage, options: { clock } }: BusPlan<TTransaction>,
  logger: Logger,
  retention: RetentionRequest | boolean = false,
): Feature<TTransaction> {
  const record = async (): Promise<false> => {
    const times = retention === false ? undefined : readRetention(retention === true ? {} : retention)
    for (const fact of facts)
      await storage.streams?.set({ stream, fact, value: Math.ceil(times?.[fact] ?? forever) })
    return false
  }
  const renew = async (signal: AbortSignal): Promise<void> => {
    const onError = (error: unknown): number => {
      if (!signal.aborted) logger.warn('relay.retention was not recorded: trying again', errorFields(error))
      return noteMs.retry
    }
    while (!signal.aborted) await sleep(clock, await record().then(() => noteMs.renewal, onError), signal)
  }
  return {
    chores: [record, ...retentionChores([storeLoop(storage.outbox, retention)])],
    background() {
      const stopping = new AbortController()
      return {
        name: 'outbox-retention',
        start: () => void renew(stopping.signal),
        stop() {
          stopping.abort()
        },
      }
    },
  }
}

function following<TTransaction>(plan: BusPlan<TTransaction>, logger: Logger): Feature<TTransaction> {
  const { outbox, streams } = plan.storage
  const { run } = storeLoop(outbox, true)
  const defaults = readRetention()
  let hasWarned = false
  const loop: RetentionLoop = {
    retention: true,
    chore: 'outbox',
    async run(request) {
      const notes = ((await streams?.list()) ?? []).filter(
        (note) => note.stream === stream && note.ageMs < noteMs.valid,
      )
      const longer = facts.flatMap((fact) =>
        notes
          .filter((note) => note.fact === fact && note.value > defaults[fact])
          .map(({ value }) => [fact, value] as const),
      )
      if (longer.every(([, value]) => value !== forever))
        return run({ ...request, ...Object.fromEntries(longer) })
      if (!hasWarned)
        logger.warn(
          'the outbox keeps all messages, because another process has set relay.retention to false: set it here too, or to true to delete old ones',
        )
      hasWarned = true
      return 0
    },
  }
  return {
    chores: retentionChores([loop]),
    background: () => retentionPart('outbox-retention', plan, [loop]),
  }
}
