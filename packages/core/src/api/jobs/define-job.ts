import type { StandardSchemaV1 } from '@standard-schema/spec'
import { defineContract } from '../contracts/define-contract.ts'
import type { ContractWithInput, MessageContract } from '../contracts/message-contract.ts'
import type { RejectResult, RetryResult } from '../handlers/handler-result.ts'
import type { HandlerReturn } from '../handlers/message-handler.ts'

/**
 * The contract of a job. The job's handler returns a `TReturned`, and callers that read the result get a `TResult`.
 * The two types differ if the `result` schema transforms the value: they are its input and its output.
 */
export interface JobContract<T, TResult, TInput = T, TReturned = TResult> extends ContractWithInput<
  T,
  TInput
> {
  /** Standard Schema of the result, or `true` if it has none. */
  readonly result: StandardSchemaV1 | true
  /** Carries the types of the result; never set at run time. */
  readonly '~result'?: (returned: TReturned) => TResult
}

/** Any contract. If it is the contract of a job, `TReturned` is what its handler returns. */
export type ContractReturning<T, TReturned> = MessageContract<T> &
  Pick<JobContract<T, unknown, T, TReturned>, '~result'>

/** What the handler of a {@link ContractReturning} returns. */
export type Returning<TReturned> =
  | ([TReturned] extends [never] ? HandlerReturn : JobReturn<TReturned>)
  | ([TReturned] extends [unknown] ? never : JobReturn<LiteralHint<TReturned>>)

/**
 * Tells the compiler to keep the literals and tuples that a handler returns.
 *
 * The compiler determines what a handler returns before it has read the type of the result from the contract.
 * Without this type, the compiler would therefore widen `{ state: 'paid' }` to `{ state: string }`, and
 * `['a', 1]` to an array, and then refuse the handler. The compiler does not widen a value whose expected
 * type has a literal or a tuple at the same place, and this type has literals and tuples at every place.
 *
 * This type is used in a conditional branch of {@link Returning} that no actual `TReturned` selects. The compiler
 * considers that branch only while `TReturned` is still unresolved. So this type affects only inference, and does not
 * let a handler return values that its contract forbids.
 */
type LiteralHint<TReturned> =
  | ''
  | 0
  | boolean
  // eslint-disable-next-line @typescript-eslint/no-redundant-type-constituents -- It makes the compiler infer tuples.
  | readonly []
  | readonly MemberHint<TReturned>[]
  | { readonly [key: string]: MemberHint<TReturned> }

/**
 * The type of a property or array element within {@link LiteralHint}.
 *
 * If a handler returns `{ row: await load() }`, the compiler infers the result of a generic `load` from the type that
 * it expects for `row`. If that type were `LiteralHint`, `load` would be inferred to return `LiteralHint`. To prevent
 * that, `MemberHint` acts as `LiteralHint` only while `TReturned` is being inferred, and as `any` otherwise.
 */
// The second branch is never selected, but it keeps nested literals such as `{ state: 'paid' }` from being widened.
// While `TReturned` is being inferred, the compiler uses the union of both branches as the literal's contextual type,
// but drops a branch whose type is `any`. Only `LiteralHint` remains, and its literal types keep `'paid'` from
// widening to `string`. `unknown` cannot replace `any` here, because `unknown | LiteralHint` is just `unknown`.
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- explained above
type MemberHint<TReturned> = [TReturned] extends [unknown] ? any : LiteralHint<TReturned>

/**
 * What the handler of a job returns. Use this type in a function that is generic in `TReturned`. There, the compiler
 * cannot resolve the conditional type {@link Returning}, so it cannot check a returned value against that type.
 */
export type JobReturn<TReturned> =
  TReturned | RetryResult | RejectResult | Promise<TReturned | RetryResult | RejectResult>

/**
 * Declares a job contract. Its handler can return a result and report progress. Use `jobOf` to watch the status of
 * such a job, or to cancel it. The types come from `schema` and `result`, or from the type arguments. Without a
 * schema, the payload can be `void`: it is sent as `undefined`, and stored as `null`.
 *
 * @throws ArgumentError as `defineContract` does.
 *
 * @example
 * ```ts
 * import { defineHandler, defineJob } from '@litebus/core'
 *
 * const quote = defineJob<{ items: number }, { cents: number }>({ name: 'quote', version: 1 })
 * const handler = defineHandler({ contract: quote, handle: ({ items }) => ({ cents: items * 250 }) })
 * ```
 */
export function defineJob<T, TResult = void, TInput = T, TReturned = TResult>(
  contract: Omit<MessageContract<T>, 'schema' | 'result' | 'stream' | 'movedFrom'> & {
    readonly schema?: StandardSchemaV1<TInput, T>
    readonly result?: StandardSchemaV1<TReturned, TResult>
  },
): JobContract<T, TResult, TInput, TReturned> {
  return Object.freeze({ ...defineContract<T>(contract), result: contract.result ?? true })
}
