import { optional, type OptionShape } from '../util/options/option-rules.ts'
import { optionFaults, rangeFaults, withDefaults } from '../util/options/read-options.ts'
import type { TransportCapabilities } from '../ports/transport/transport.ts'
import { backoffDefaults, backoffDelayMs, backoffRule, type BackoffOptions } from './backoff.ts'
import { categoriesRule } from './categories-rule.ts'
import type { FailureCategory } from './failure.ts'

/** Where a retry happens. `none` never retries; `blocking` is an alias of `inline`, as other libraries call it. */
export type RetryMode =
  'none' | 'inline' | 'blocking' | 'pausePartition' | 'retryDestination' | 'brokerDelayed'

/** How failures at one destination are handled. */
export interface RetryProfile {
  /** Where a retry happens. @defaultValue 'none' */
  readonly mode?: RetryMode
  /** Total attempts, including the first delivery. @defaultValue 1 for mode `none`; otherwise 10, or 30 while the latest failure is an outage */
  readonly maxAttempts?: number
  /**
   * Whether later messages may overtake a message that is being retried.
   * @defaultValue none; a mode that needs one of the values is then rejected
   */
  readonly ordering?: 'preserve' | 'allowReorder'
  /** Whether the destination is ordered. @defaultValue false */
  readonly destinationOrdered?: boolean
  /** Additional failure categories to retry. @defaultValue none */
  readonly retryableCategories?: readonly FailureCategory[]
  /** What happens to a failure that is not retryable. @defaultValue 'deadLetter' */
  readonly onPermanent?: 'deadLetter' | 'reject'
  /** Destination of dead-letter copies; required unless the broker dead-letters natively. */
  readonly deadLetterDestination?: string
  /** Destination of retry copies, for mode `retryDestination`. */
  readonly retryDestination?: string
  /** Delay between attempts. */
  readonly backoff?: BackoffOptions
}

/** A retry profile with every default filled in. */
export interface ResolvedRetryProfile extends Omit<
  RetryProfile,
  'mode' | 'maxAttempts' | 'destinationOrdered' | 'retryableCategories' | 'onPermanent' | 'backoff'
> {
  /** Where a retry happens. */
  readonly mode: RetryMode
  /** Total attempts, including the first delivery. */
  readonly maxAttempts: number
  /** Whether the destination is ordered. */
  readonly destinationOrdered: boolean
  /** Additional failure categories to retry. */
  readonly retryableCategories: ReadonlySet<FailureCategory>
  /** What happens to a failure that is not retryable. */
  readonly onPermanent: 'deadLetter' | 'reject'
  /** Delay between attempts. */
  readonly backoff: BackoffOptions
}

const modes: readonly RetryMode[] = [
  'none',
  'inline',
  'blocking',
  'pausePartition',
  'retryDestination',
  'brokerDelayed',
]

const profileShape: OptionShape<RetryProfile> = {
  mode: optional.where(
    optional.nullable(optional.any('none')),
    (mode: RetryMode) => modes.includes(mode),
    `to be one of ${modes.join(', ')}`,
  ),
  maxAttempts: optional.where(
    optional.derived(optional.any(undefined), ({ mode }: RetryProfile) => (mode === 'none' ? 1 : 10)),
    (attempts: number) => Number.isSafeInteger(attempts) && attempts >= 1,
    'to be a positive integer',
  ),
  ordering: optional.oneOf(undefined, ['preserve', 'allowReorder']),
  destinationOrdered: optional.nullable(optional.any(false)),
  retryableCategories: optional.nullable(categoriesRule([])),
  onPermanent: optional.nullable(optional.oneOf('deadLetter', ['deadLetter', 'reject'])),
  deadLetterDestination: 'text?',
  retryDestination: 'text?',
  backoff: optional.nullable(backoffRule()),
}

/** Fills in the defaults of a profile. */
export function resolveRetryProfile(profile: RetryProfile): ResolvedRetryProfile {
  const filled = withDefaults(profile, profileShape)
  return Object.freeze({ ...filled, retryableCategories: new Set(filled.retryableCategories) })
}

type RetryCapabilities = Pick<
  TransportCapabilities,
  'orderedStream' | 'pausable' | 'delayedDelivery' | 'maxDelayMs' | 'nativeDeadLetter'
>

type DelayCapabilities = Pick<TransportCapabilities, 'delayedDelivery' | 'maxDelayMs'>

/**
 * Lists every conflict within a profile, and between it and the transport. Consumers reject such a profile when they
 * are created, so that no fallback reorders messages unnoticed.
 *
 * @param copies - capabilities of the destination of retry copies. @defaultValue the capabilities of the source
 */
export function retryProfileFaults(
  profile: RetryProfile,
  capabilities: RetryCapabilities,
  copies: DelayCapabilities = capabilities,
): string[] {
  const misnamed = optionFaults('retry.', profile, { shape: profileShape })
  if (misnamed.length > 0) return misnamed
  const resolved = resolveRetryProfile(profile)
  const { mode, ordering, maxAttempts } = resolved
  const faults = rangeFaults('', withDefaults(profile, profileShape), profileShape)
  const refuse = (condition: boolean, fault: string): void => {
    if (condition) faults.push(fault)
  }
  refuse(
    mode === 'none' && maxAttempts > 1,
    `mode 'none' contradicts maxAttempts ${String(maxAttempts)}: choose a mode that retries, or one attempt`,
  )
  refuse(
    ordering === 'preserve' && !capabilities.orderedStream,
    "ordering 'preserve' contradicts the transport capability orderedStream: false: its order cannot be kept",
  )
  refuse(
    ordering === 'preserve' && !resolved.destinationOrdered,
    "ordering 'preserve' contradicts destinationOrdered: false: there is no order to keep",
  )
  refuse(
    mode === 'pausePartition' && !capabilities.pausable,
    "mode 'pausePartition' contradicts the transport capability pausable: false",
  )
  refuse(
    mode === 'brokerDelayed' && ordering === 'preserve',
    "mode 'brokerDelayed' contradicts ordering 'preserve': a delayed copy is overtaken",
  )
  refuse(
    mode === 'brokerDelayed' && !copies.delayedDelivery,
    `mode 'brokerDelayed' contradicts the transport capability delayedDelivery: false of ${blank(profile.retryDestination) ? 'the source' : `retryDestination ${String(profile.retryDestination)}`}: declare delays with it (\`delays\` of a queue on RabbitMQ), or choose mode 'inline'`,
  )
  const longestMs = longestBackoffMs(resolved)
  refuse(
    mode === 'brokerDelayed' && copies.delayedDelivery && longestMs > copies.maxDelayMs,
    `backoff, which grows to ${String(longestMs)} ms within maxAttempts ${String(maxAttempts)}, contradicts the transport capability maxDelayMs ${String(copies.maxDelayMs)}: a copy would come early; lower backoff.maxDelayMs, or give the destination a longer delay`,
  )
  refuse(
    mode === 'retryDestination' && ordering !== 'allowReorder',
    "mode 'retryDestination' contradicts ordering other than 'allowReorder': a retry copy is overtaken",
  )
  refuse(
    mode === 'retryDestination' && blank(profile.retryDestination),
    "mode 'retryDestination' needs retryDestination, found none",
  )
  refuse(
    // Exhausted attempts are always dead-lettered, so every profile needs a destination, even one that rejects
    // permanent failures.
    blank(profile.deadLetterDestination) && !capabilities.nativeDeadLetter,
    'expected retry.deadLetterDestination, since the transport capability nativeDeadLetter is false, found none: name a queue or topic for dead letters there, or declare a dead-letter place with the source, where its broker has them',
  )
  return faults
}

/**
 * The longest delay within `maxAttempts` that the broker must support, before jitter. Without `maxDelayMs`, that is at most
 * five minutes: the consumer itself waits for the rest.
 */
function longestBackoffMs({ backoff, maxAttempts }: ResolvedRetryProfile): number {
  const { maxDelayMs = backoffDefaults.maxDelayMs } = backoff
  return maxAttempts < 2
    ? 0
    : backoffDelayMs(maxAttempts - 1, { ...backoff, maxDelayMs, jitter: 'none' }, () => 0)
}

function blank(text: string | undefined): boolean {
  return text === undefined || text === ''
}
