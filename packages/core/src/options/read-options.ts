import { unknownName } from './likely-name.ts'
import { OptionsError } from '../errors/errors.ts'
import { consoleLogger } from '../ports/logger.ts'
import { noTelemetry } from '../ports/telemetry.ts'
import { systemClock } from '../time/system-clock.ts'
import { definedOptions } from './defined-options.ts'
import { checkOptions, type OptionChecks } from './option-checks.ts'

/** Requires an option to be an object or function with the given members. */
export interface PortRule {
  /** Names of the required members. */
  readonly members: readonly string[]
  /** Whether it may be left out. @defaultValue false */
  readonly optional?: boolean
}

/**
 * The required type of an option; `?` marks it as optional. `any`: validated elsewhere. `filter`: a list whose omission
 * matches everything, so an explicit `undefined` is rejected.
 */
type OptionKind =
  'any?' | 'filter?' | `${'object' | 'list' | 'function' | 'text' | 'boolean'}${'' | '?'}` | PortRule

/** Declares the kind, range and default of an option. Created by {@link optional}. */
export interface DefaultedRule {
  /** What kind of value it must be. */
  readonly kind: OptionKind
  /** For numbers: an integer, or a duration in milliseconds. */
  readonly number?: 'integer' | 'duration'
  /** Least value of a number. */
  readonly min?: number
  /** Greatest value of a number. */
  readonly max?: number
  /** The value used if the option is omitted. */
  readonly default: unknown
  /** Computes the default from the other options. Applied by {@link resolveOptions}. */
  readonly derive?: (options: never) => unknown
}

/** The validation rule of an option. */
export type OptionRule = OptionKind | DefaultedRule

/** Requires a rule for every option of `T`. Names without a rule are rejected. */
export type OptionShape<T> = { readonly [K in keyof Required<T>]: OptionRule }

/** How options are read. */
export interface ReadOptions {
  /** Allows unknown names, for components that receive their parent's options. @defaultValue false */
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
 * Validates the options of a factory. `undefined` counts as omitted; missing, mistyped and unknown options are faults.
 * Errors never include values, since options may hold credentials.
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
  return optionsOf(given, shape)
}

/**
 * Copies the options that were given, with those that an instance has from its class: they pass the validation, and a
 * spread would leave them out.
 */
export function optionsOf<T extends object>(given: T, shape: OptionShape<NoInfer<T>>): T {
  const options = definedOptions<object>(given) as Record<string, unknown>
  for (const [name, rule] of Object.entries<OptionRule>(shape)) {
    if (Object.hasOwn(given, name)) continue
    const value: unknown = Reflect.get(given, name)
    if (value === undefined) continue
    const kind = isDefaulted(rule) ? rule.kind : rule
    const isMethod = typeof value === 'function' && (kind === 'function' || kind === 'function?')
    options[name] = isMethod ? value.bind(given) : value
  }
  return options as T
}

/** Returns the faults of a group of options. `prefix` is the group's path, for example `batch.`. */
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

/** Rule builders for optional options, taking the default; pass `undefined` for a number without one, or with a `derived` one. */
export const optional: {
  readonly integer: (value: number | undefined, range?: Range) => DefaultedRule
  readonly duration: (value: number | undefined, range?: Range) => DefaultedRule
  readonly any: (value: unknown) => DefaultedRule
  readonly kind: (kind: OptionKind, value: unknown) => DefaultedRule
  readonly derived: (rule: DefaultedRule, derive: (options: never) => unknown) => DefaultedRule
  readonly logger: DefaultedRule
  readonly telemetry: DefaultedRule
  readonly clock: DefaultedRule
  readonly random: DefaultedRule
} = Object.freeze({
  integer: (value, range = {}) => ({ kind: 'any?', number: 'integer', min: 0, ...range, default: value }),
  duration: (value, range = {}) => ({ kind: 'any?', number: 'duration', min: 0, ...range, default: value }),
  any: (value) => ({ kind: 'any?', default: value }),
  kind: (kind, value) => ({ kind, default: value }),
  derived: (rule, derive) => ({ ...rule, derive }),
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
 * Validates options like {@link readOptions}, applies defaults and checks ranges. `Optional` names the options that may
 * stay undefined. Callers add their own checks to the returned `checks`, to report all faults at once.
 *
 * @throws OptionsError naming every option that is missing, of the wrong kind, or unknown.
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
  const filled: Record<string, unknown> = { ...defaultsOf(shape), ...read }
  for (const [name, rule] of Object.entries<OptionRule>(shape)) {
    if (isDefaulted(rule) && rule.derive !== undefined) filled[name] ??= rule.derive(filled as never)
  }
  const options = filled as Required<Omit<T, Optional>> & Pick<T, Optional>
  return { options, checks: checkRanges('', options, shape) }
}

/** Resolves a nested group of options, such as `batch.`. Returns its faults, to be thrown with the parent's. */
export function resolveGroup<T extends object>(
  prefix: string,
  given: T,
  shape: OptionShape<NoInfer<T>>,
): { readonly options: Required<T>; readonly faults: readonly string[] } {
  const options = { ...defaultsOf(shape), ...optionsOf(given, shape) } as Required<T>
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
