/* The extensions of AsyncAPI that `asyncApiOf` writes and `litebus contracts` reads. */

/** Raised when an older reader would misjudge a document. */
export const descriptionFormat = 1

/** `stream`, `commands` and `routed` cross the broker. The others stay in the storage of a service. */
export const channelKinds = ['stream', 'commands', 'routed', 'local', 'results', 'sagas'] as const

/** The `kind` in `x-litebus` of a channel. */
export type ChannelKind = (typeof channelKinds)[number]

/** `x-litebus` of a document. */
export interface ServiceFacts {
  /** See {@link descriptionFormat}. */
  readonly format: number
  /** The contracts that `ignore` lists. */
  readonly ignored: readonly string[]
  /** The groups with the option `removed`. */
  readonly removedGroups: readonly string[]
}

/** `x-litebus` of an operation. */
export interface OperationFacts {
  /** The handler group. */
  readonly group?: string | undefined
  /** The older versions that it reads with upcasters. */
  readonly upcasts?: readonly number[] | undefined
  /** The versions that it completes without handling. */
  readonly ignores?: readonly number[] | undefined
  /** A second stream from which it receives. */
  readonly movedFrom?: string | undefined
  /** Whether it also receives from the option `source`, whose senders are unknown. */
  readonly hasSource?: boolean | undefined
  /** Whether it publishes, and so needs no handler. */
  readonly isEvent?: boolean | undefined
  /** 0 means no limit. */
  readonly maxMessageBytes?: number | undefined
}

/** Marks the parts of a JSON Schema whose validation runs code that the schema does not describe. */
export const uncheckedKeyword = 'x-litebus-unchecked'

/** The value of {@link uncheckedKeyword}. After a `conversion`, not even the stated type is required. */
export type UncheckedCode = 'refinement' | 'conversion'

/** Beside {@link uncheckedKeyword}: the kinds of its omitted checks, so that adding one counts as a change. */
export const omittedKeyword = 'x-litebus-omitted'

/** A type that no JSON value has, such as `date`. The other keywords describe its form in a body. Only for contracts without a serializer. */
export const nonJsonKeyword = 'x-litebus-non-json'
