import { optional, type OptionShape } from '../../util/options/option-rules.ts'
import { optionFaults, optionsOf, rangeFaults } from '../../util/options/read-options.ts'
import { noTimeoutBudget } from '../../policies/attempts.ts'
import { backoffRule } from '../../policies/backoff.ts'
import { namedErrorsRule } from '../../policies/final-errors.ts'
import type { MessageHandler } from './message-handler.ts'

/** Validation rules for a handler. */
export const handlerShape: OptionShape<MessageHandler<unknown>> = {
  contract: 'object',
  name: 'text?',
  group: 'text?',
  maxAttempts: optional.integer(undefined, { min: 1, max: 1_000_000 }),
  backoff: backoffRule(),
  finalErrors: namedErrorsRule,
  ...noTimeoutBudget,
  timeoutMs: optional.duration(undefined, { min: 1 }),
  transactional: optional.checked(optional.any(undefined), (checks, name, value: unknown) => {
    checks.that(typeof value === 'boolean', `expected ${name} to be true or false, found ${typeof value}`)
  }),
  maxPerCommit: optional.integer(undefined, { min: 1, max: 1000 }),
  acceptsSteps: 'boolean?',
  keyRules: 'any?',
  batch: 'any?',
  handle: 'function',
}

/**
 * The option names that are also allowed as method names. A handler can be an instance of a class, and that class may
 * have an unrelated method such as `group()`. Such a method is not treated as the option of the same name.
 */
const methodNames: ReadonlySet<string> = new Set([
  'group',
  'maxAttempts',
  'backoff',
  'finalErrors',
  'timeoutBudget',
  'timeoutMs',
  'maxPerCommit',
  'acceptsSteps',
  'batch',
])

/**
 * Returns the validation rules for one handler. If the handler's class has a method with the name of an
 * option, such as `group`, the rule for that option is left out.
 */
function shapeOf(given: unknown): OptionShape<object> {
  const handler = Object(given) as Readonly<Record<string, unknown>>
  const isMethod = (name: string): boolean =>
    methodNames.has(name) && !Object.hasOwn(handler, name) && typeof handler[name] === 'function'
  return Object.fromEntries(Object.entries(handlerShape).filter(([name]) => !isMethod(name)))
}

/** Copies a handler, also one whose `handle` is a method of its class. */
export function copyHandler<T extends object>(handler: T): T {
  const { batch, ...copy } = optionsOf<object>(handler, shapeOf(handler)) as MessageHandler<unknown>
  // Keeps `batch` only if `handle` is still the function for which `batch` was created. If `handle` was
  // replaced, for example by a permission check, batches would bypass the new function.
  return (batch !== undefined && batch.insteadOf === copy.handle ? { ...copy, batch } : copy) as T
}

/**
 * Lists the faults of a handler, even of one that does not come from `defineHandler`. Without this check, a
 * handler with a misspelt property would run, but not as intended.
 */
export function handlerFaults(given: unknown): readonly string[] {
  const shape = shapeOf(given)
  const faults = optionFaults('handler.', given as object, { shape })
  return faults.length > 0 ? faults : rangeFaults('handler.', given as object, shape)
}
