import { unknownName } from './likely-name.ts'
import { OptionsError } from '../errors/errors.ts'
import { consoleLogger } from '../ports/logger.ts'
import { noTelemetry } from '../ports/telemetry.ts'
import { systemClock } from '../time/system-clock.ts'
import { definedOptions } from './defined-options.ts'
import { checkOptions, type OptionChecks } from './option-checks.ts'

/** A port that an option must be: an object, or function, with these members. */
export interface PortRule {
  /** Names of members that are asked for. */
  readonly members: readonly string[]
  /** Whether it may be left out. @defaultValue false */
  readonly optional?: boolean
}

/**
 * What kind of value an option must be; with a question mark it may be left out. `any`: it is checked elsewhere. `filter`: a
 * list without which everything is meant, so that it may not be given as `undefined`.
 */
type OptionKind =
  'any?' | 'filter?' | `${'object' | 'list' | 'function' | 'text' | 'boolean'}${'' | '?'}` | PortRule

/** The whole of an option: kind, range and default, from which checks and defaults follow. Made by {@link optional}. */
export interface DefaultedRule {
  /** What kind of value it must be. */
  readonly kind: OptionKind
  /** Of a number: an integer, or milliseconds. */
  readonly number?: 'integer' | 'duration'
  /** Least value of a number. */
  readonly min?: number
  /** Greatest value of a number. */
  readonly max?: number
  /** What it is when it is left out. */
  readonly default: unknown
}

/** What an option must be. */
export type OptionRule = OptionKind | DefaultedRule

/** A rule for each option that there is, so that none can be forgotten, and any other name is a mistake. */
export type OptionShape<T> = { readonly [K in keyof Required<T>]: OptionRule }

/** How options are read. */
export interface ReadOptions {
  /** Names that no rule knows are left alone, for parts that are handed the options of a whole. @defaultValue false */
  readonly open?: boolean
}

/** Rules for the ports that most options have. */
export const portRules: {
  readonly logger: PortRule
  readonly telemetry: PortRule
  readonly clock: PortRule
  readonly random: 'function?'
  readonly transport: PortRule
} = Object.freeze({
  logger: { members: ['debug', 'info', 'warn', 'error'], optional: true },
  telemetry: { members: ['count', 'record', 'observe', 'startSpan'], optional: true },
  clock: { members: ['now', 'monotonic', 'schedule'], optional: true },
  random: 'function?',
  transport: { members: ['system', 'capabilitiesOf', 'publisher', 'consumer', 'probe'] },
})

/**
 * Reads the options of a factory: an option given as `undefined` counts as left out, a missing or wrong one and a name
 * that does not exist are faults. Values are never shown: options hold credentials.
 *
 * @throws OptionsError naming every fault.
 */
export function readOptions<T extends object>(
  subject: string,
  given: T,
  { shape, open = false }: { readonly shape: OptionShape<NoInfer<T>> } & ReadOptions,
): T {
  const faults = optionFaults('', given, { shape, open })
  if (faults.length > 0) throw new OptionsError(subject, faults)
  return definedOptions(given)
}

/** Names what is wrong with a group of options; `prefix` is where they stand, `batch.` for example. */
export function optionFaults<T extends object>(
  prefix: string,
  given: T | undefined,
  { shape, open = false }: { readonly shape: OptionShape<NoInfer<T>> } & ReadOptions,
): string[] {
  const value: unknown = given
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    const what = prefix === '' ? 'an object of options' : `${prefix.slice(0, -1)} to be an object`
    return [`expected ${what}, found ${kindOf(value)}`]
  }
  const rules = shape as Readonly<Record<string, OptionRule>>
  const options = value as Readonly<Record<string, unknown>>
  const faults = Object.entries(rules).flatMap(([name, rule]) =>
    rule === 'filter?' && options[name] === undefined && Object.hasOwn(options, name)
      ? [`expected ${prefix}${name} to have a value, found undefined; leave it out where everything is meant`]
      : faultOf(prefix + name, options[name], rule),
  )
  if (open) return faults
  const known = Object.keys(rules)
  for (const name of Object.keys(options)) {
    if (known.includes(name)) continue
    faults.push(unknownName(`option ${prefix}`, name, known))
  }
  return faults
}

/** Bounds of a number; without `min` an integer or duration begins at 0. */
type Range = Pick<DefaultedRule, 'min' | 'max'>

/** Rules of options that may be left out, with their defaults; `undefined` for a number without one. */
export const optional: {
  readonly integer: (value: number | undefined, range?: Range) => DefaultedRule
  readonly duration: (value: number | undefined, range?: Range) => DefaultedRule
  readonly any: (value: unknown) => DefaultedRule
  readonly kind: (kind: OptionKind, value: unknown) => DefaultedRule
  readonly logger: DefaultedRule
  readonly telemetry: DefaultedRule
  readonly clock: DefaultedRule
  readonly random: DefaultedRule
} = Object.freeze({
  integer: (value, range = {}) => ({ kind: 'any?', number: 'integer', min: 0, ...range, default: value }),
  duration: (value, range = {}) => ({ kind: 'any?', number: 'duration', min: 0, ...range, default: value }),
  any: (value) => ({ kind: 'any?', default: value }),
  kind: (kind, value) => ({ kind, default: value }),
  logger: { kind: portRules.logger, default: consoleLogger },
  telemetry: { kind: portRules.telemetry, default: noTelemetry },
  clock: { kind: portRules.clock, default: systemClock },
  random: { kind: 'function?', default: () => Math.random() },
})

/** The defaults of all options that have one. */
export function defaultsOf(shape: object): Readonly<Record<string, unknown>> {
  const rules = Object.entries(shape as Readonly<Record<string, OptionRule>>)
  return Object.freeze(
    Object.fromEntries(
      rules.flatMap(([name, rule]) =>
        isDefaulted(rule) && rule.default !== undefined ? [[name, rule.default]] : [],
      ),
    ),
  )
}

/**
 * Reads the options of a factory as {@link readOptions} does (`Optional` are those that may stay left out), fills in the defaults and checks the ranges. What else has to
 * hold is added to the checks, so that every fault is told at once.
 *
 * @throws OptionsError naming every option that is missing, of the wrong kind, or none.
 */
export function resolveOptions<T extends object, Optional extends keyof T>(
  subject: string,
  given: T,
  { shape, open = false }: { readonly shape: OptionShape<NoInfer<T>> } & ReadOptions,
): {
  readonly options: Required<Omit<T, Optional>> & Pick<T, Optional>
  readonly checks: OptionChecks
} {
  const read = readOptions(subject, given, { shape, open })
  const options = { ...defaultsOf(shape), ...read } as unknown as Required<Omit<T, Optional>> &
    Pick<T, Optional>
  return { options, checks: checkRanges('', options, shape) }
}

/** Reads a nested group of options, `batch.` for example. Its faults are returned, to be thrown with those of the whole. */
export function resolveGroup<T extends object>(
  prefix: string,
  given: T,
  shape: OptionShape<NoInfer<T>>,
): { readonly options: Required<T>; readonly faults: readonly string[] } {
  const options = { ...defaultsOf(shape), ...definedOptions<object>(given) } as Required<T>
  return {
    options,
    faults: [...optionFaults(prefix, given, { shape }), ...checkRanges(prefix, options, shape).faults],
  }
}

function checkRanges(prefix: string, options: object, shape: object): OptionChecks {
  const checks = checkOptions()
  for (const [name, rule] of Object.entries(shape as Readonly<Record<string, OptionRule>>)) {
    const value = (options as Readonly<Record<string, number>>)[name]
    if (!isDefaulted(rule) || rule.number === undefined || value === undefined) continue
    const { number, min = 0, max } = rule
    checks[number](prefix + name, value, max === undefined ? { min } : { min, max })
  }
  return checks
}

function isDefaulted(rule: OptionRule): rule is DefaultedRule {
  return typeof rule === 'object' && 'kind' in rule
}

function faultOf(name: string, value: unknown, rule: OptionRule): string[] {
  if (isDefaulted(rule)) return value === undefined ? [] : faultOf(name, value, rule.kind)
  const optional = typeof rule === 'string' ? rule.endsWith('?') : rule.optional === true
  if (value === undefined) return optional ? [] : [`expected ${name}, found none`]
  if (typeof rule !== 'string') return portFaults(name, value, rule)
  const kind = rule === 'filter?' ? 'list' : rule.replace('?', '')
  if (kind === 'any' || kindOf(value) === kind) return []
  return [`expected ${name} to be ${article[kind] ?? kind}, found ${kindOf(value)}`]
}

function portFaults(name: string, value: unknown, { members }: PortRule): string[] {
  if (typeof value !== 'function' && (typeof value !== 'object' || value === null)) {
    return [`expected ${name} with ${members.join(', ')}, found ${kindOf(value)}`]
  }
  const missing = members.filter((member) => (value as Record<string, unknown>)[member] === undefined)
  return missing.length === 0
    ? []
    : [`expected ${name} with ${members.join(', ')}, found one without ${missing.join(', ')}`]
}

const article: Readonly<Record<string, string>> = {
  object: 'an object',
  list: 'a list',
  function: 'a function',
  boolean: 'true or false',
}

function kindOf(value: unknown): string {
  if (value === null) return 'null'
  if (Array.isArray(value)) return 'list'
  return typeof value === 'string' ? 'text' : typeof value
}
