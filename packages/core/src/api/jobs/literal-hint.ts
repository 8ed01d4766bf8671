/**
 * Tells the compiler to keep the literals and tuples that a function returns. Applications do not need to name this type.
 *
 * The compiler determines what a handler returns before it has read the type of the result from the contract. It would therefore
 * widen `{ state: 'paid' }` to `{ state: string }`, and `['a', 1]` to an array, and then refuse the handler. It does not widen a
 * value whose expected type has a literal or a tuple at the same place, and this type has them everywhere.
 *
 * A function such as `defineHandler` declares `THint extends LiteralHint = never`, and lets the handler return `NoInfer<THint>` too.
 * While the compiler infers, it takes the constraint as the expected type. Afterwards `THint` is `never`, so no further result is accepted.
 */
export type LiteralHint =
  '' | 0 | 0n | boolean | readonly [] | readonly LiteralHint[] | { readonly [key: string]: LiteralHint }
