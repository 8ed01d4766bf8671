import type { OptionShape } from '../options/option-rules.ts'
import { optionFaults, optionsOf } from '../options/read-options.ts'
import type { MessageHandler } from './message-handler.ts'

const shape: OptionShape<MessageHandler<unknown>> = {
  contract: 'object',
  name: 'text?',
  transactional: 'any?',
  handle: 'function',
}

/** Copies a handler, also one whose `handle` is a method of its class. */
export function copyHandler<T extends object>(handler: T): T {
  return optionsOf<object>(handler, shape) as T
}

/** Lists the faults of a handler, however it was created: with a misspelt property it would run, but not as intended. */
export function handlerFaults(given: unknown): readonly string[] {
  const faults = optionFaults('handler.', given as MessageHandler<unknown>, { shape })
  if (faults.length > 0) return faults
  const { transactional } = given as { readonly transactional?: unknown }
  return transactional === undefined || typeof transactional === 'boolean'
    ? []
    : [`expected handler.transactional to be true or false, found ${typeof transactional}`]
}
