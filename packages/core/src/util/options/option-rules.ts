import { consoleLogger } from '../logging/loggers.ts'
import { noTelemetry } from '../telemetry/no-telemetry.ts'
import { systemClock } from '../time/system-clock.ts'
import { isStorableText } from '../../api/messages/storable.ts'

/** Has `true` for each required member, or the required members of that member. */
export interface MemberTree {
  /** A member, by its name. */
  readonly [name: string]: true | MemberTree
}

/** Requires an option to be an object or function with the given members. */
export interface PortRule {
  /** Names of the required members, or for a large port a tree of them. */
  readonly members: readonly string[] | MemberTree
  /** Whether it may be left out. @defaultValue false */
  readonly optional?: boolean
}

/**
 * The type that an option must have. A `?` marks the option as optional. With `any`, the type is not checked.
 *
 * A `filter` is a list that restricts a selection. Omitting the option selects everything, but setting it to
 * `undefined` is rejected. Otherwise `{ tenants: ids }` would select all tenants if `ids` were undefined by accident.
 */
export type OptionKind =
  'any?' | 'filter?' | `${'object' | 'list' | 'function' | 'text' | 'boolean'}${'' | '?'}` | PortRule

/** Declares the kind, range and default of an option. Created by {@link optional} and {@link required}. */
export interface DefaultedRule {
  /** The required type. */
  readonly kind: OptionKind
  /** The value used if the option is omitted. */
  readonly default: unknown
  /** Computes the default from the other options. Also applied if the value is `null`. */
  readonly derive?: (options: never) => unknown
  /** Adds a fault if the value is out of range. `options` is the object that contains this option. */
  readonly check?: (checks: OptionChecks, name: string, value: never, options: never) => void
  /** Runs `check` for an omitted option too. @defaultValue false */
  readonly required?: boolean
}

/** The validation rule of an option. */
export type OptionRule = OptionKind | DefaultedRule

/** Requires a rule for every option of `T`. Names without a rule are rejected. */
export type OptionShape<T> = { readonly [K in keyof Required<T>]: OptionRule }

/** A constant, or a function of the other options. */
type Dependent<T> = T | ((options: never) => T)

/** The inclusive bounds of a number. */
interface Range {
  /** @defaultValue 0 */
  readonly min?: Dependent<number>
  /** @defaultValue the largest safe integer, or for a duration the longest timer */
  readonly max?: Dependent<number>
  /** A value that is allowed outside the bounds, such as `Infinity` or `false`. */
  readonly or?: unknown
}

/** Rules for the dependencies that most components take as options, such as a logger or a clock. */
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
 * Builders of validation rules for options that may be omitted. The parameter `value` is the option's default. Pass
 * `undefined` if there is none, or if `optional.derived` computes it from other options.
 */
export const optional: {
  /** An integer within a range. */
  readonly integer: (value: number | undefined, range?: Range) => DefaultedRule
  /** Milliseconds within a range. */
  readonly duration: (value: number | undefined, range?: Range) => DefaultedRule
  /** A finite number of at least `min`. */
  readonly finite: (value: number, min: number) => DefaultedRule
  /** One of two or more strings. */
  readonly oneOf: (value: string | undefined, choices: readonly string[]) => DefaultedRule
  /** Text that is not blank and can be stored. */
  readonly text: (value: string | undefined) => DefaultedRule
  /** Any value. */
  readonly any: (value: unknown) => DefaultedRule
  /** Any value of one type. */
  readonly kind: (kind: OptionKind, value: unknown) => DefaultedRule
  /** Adds a default that is computed from the other options. */
  readonly derived: (rule: DefaultedRule, derive: (options: never) => unknown) => DefaultedRule
  /** Makes `null` select the default too, because JSON configuration may use `null` for an unset option. */
  readonly nullable: (rule: DefaultedRule) => DefaultedRule
  /** Adds a custom check. The function `check` composes its own error messages, and adds them to `checks.faults`. */
  readonly checked: (rule: DefaultedRule, check: NonNullable<DefaultedRule['check']>) => DefaultedRule
  /** Adds a condition, with the fault `expected {name} {expected}, found {value}; {advice}`. */
  readonly where: (
    rule: DefaultedRule,
    accepts: (value: never, options: never) => boolean,
    expected: Dependent<string>,
    advice?: string,
  ) => DefaultedRule
  /** Adds a condition, with the fault `expected {name} {expected}`. It omits the value, which may be a secret. */
  readonly that: (rule: DefaultedRule, accepts: (value: never) => boolean, expected: string) => DefaultedRule
  /** Adds a check of each item of a list, under the name `{name}[{index}]`. */
  readonly each: (rule: DefaultedRule, check: NonNullable<DefaultedRule['check']>) => DefaultedRule
  readonly logger: DefaultedRule
  readonly telemetry: DefaultedRule
  readonly clock: DefaultedRule
  readonly random: DefaultedRule
} = Object.freeze({
  integer: (value, range) => numberRule('integer', value, range),
  duration: (value, range) => numberRule('duration', value, range),
  finite: (value, min) =>
    optional.where(
      optional.any(value),
      (given: number) => Number.isFinite(given) && given >= min,
      `to be a finite number of at least ${String(min)}`,
    ),
  oneOf(value, choices) {
    const quoted = choices.map((choice) => `'${choice}'`)
    const expected = `to be ${quoted.slice(0, -1).join(', ')} or ${String(quoted.at(-1))}`
    return optional.where(optional.any(value), (given: string) => choices.includes(given), expected)
  },
  text: (value) =>
    optional.checked(optional.any(value), (checks, name, given) => {
      checks.text(name, given)
    }),
  any: (value) => ({ kind: 'any?', default: value }),
  kind: (kind, value) => ({ kind, default: value }),
  derived: (rule, derive) => ({ ...rule, derive }),
  nullable: (rule) => optional.derived(rule, () => rule.default),
  checked: (rule, check) => ({
    ...rule,
    check(...given) {
      rule.check?.(...given)
      check(...given)
    },
  }),
  where: (rule, accepts, expected, advice) =>
    optional.checked(rule, (checks, name, value, options) => {
      if (accepts(value, options)) return
      const fault = `expected ${name} ${valueOf(expected, options)}, found ${String(value)}`
      checks.faults.push(advice === undefined ? fault : `${fault}; ${advice}`)
    }),
  that: (rule, accepts, expected) =>
    optional.checked(rule, (checks, name, value) => {
      checks.that(accepts(value), `expected ${name} ${expected}`)
    }),
  each: (rule, check) =>
    optional.checked(rule, (checks, name, items: readonly never[], options) => {
      items.forEach((item, index) => {
        check(checks, `${name}[${String(index)}]`, item, options)
      })
    }),
  logger: { kind: portRules.logger, default: consoleLogger },
  telemetry: { kind: portRules.telemetry, default: noTelemetry },
  clock: { kind: portRules.clock, default: systemClock },
  random: { kind: 'function?', default: () => Math.random() },
})

/**
 * Builds rules for options that must be given. If such an option is omitted, `integer` and `duration` report it as
 * out of range, whereas `text` and `kind` report it as missing.
 */
export const required: {
  /** An integer within a range. */
  readonly integer: (range?: Range) => DefaultedRule
  /** Milliseconds within a range. */
  readonly duration: (range?: Range) => DefaultedRule
  /** Text that is not blank and can be stored. */
  readonly text: DefaultedRule
  /**
   * Any value of one type. To add a condition, wrap the rule, as in `optional.where(required.kind('list'), ...)`.
   * Despite the name {@link optional}, the option then stays required.
   */
  readonly kind: (kind: OptionKind) => DefaultedRule
} = Object.freeze({
  integer: (range) => ({ ...optional.integer(undefined, range), required: true }),
  duration: (range) => ({ ...optional.duration(undefined, range), required: true }),
  text: { ...optional.text(undefined), kind: 'text', required: true },
  kind: (kind) => ({ kind, default: undefined, required: true }),
})

function numberRule(
  number: 'integer' | 'duration',
  value: number | undefined,
  { min = 0, max, or }: Range = {},
): DefaultedRule {
  return {
    kind: 'any?',
    default: value,
    check(checks, name, given: number, options) {
      if (or !== undefined && given === or) return
      const least = valueOf(min, options)
      checks[number](
        name,
        given,
        max === undefined ? { min: least } : { min: least, max: valueOf(max, options) },
      )
    },
  }
}

function valueOf<T extends number | string>(dependent: Dependent<T>, options: never): T {
  return typeof dependent === 'function' ? dependent(options) : dependent
}

/** Collects every fault of a set of options, so that all of them are reported at once. */
export interface OptionChecks {
  /** The faults found so far. */
  readonly faults: string[]
  /** Checks an integer. */
  integer(name: string, value: number, range: { readonly min: number; readonly max?: number }): void
  /** Checks a duration in milliseconds: finite, at least `min`. */
  duration(name: string, value: number, range?: { readonly min?: number; readonly max?: number }): void
  /** Checks that text is not blank. */
  text(name: string, value: unknown): void
  /** Checks an optional list of strings. An empty list is a fault, since it would match nothing. */
  texts(name: string, values: readonly unknown[] | undefined): void
  /** Adds a fault when a condition does not hold. */
  that(condition: boolean, fault: string): void
}

/** Creates an empty collection of faults. */
export function checkOptions(): OptionChecks {
  const faults: string[] = []
  const within = (value: number, min: number, max: number): boolean => value >= min && value <= max
  return {
    faults,
    integer(name, value, { min, max = Number.MAX_SAFE_INTEGER }) {
      if (!Number.isSafeInteger(value) || !within(value, min, max)) {
        faults.push(`expected ${name} to be an integer ${rangeText(min, max)}, found ${numberText(value)}`)
      }
    },
    duration(name, value, { min = 0, max = 2 ** 31 - 1 } = {}) {
      if (typeof value !== 'number' || !Number.isFinite(value) || !within(value, min, max)) {
        faults.push(`expected ${name} to be milliseconds ${rangeText(min, max)}, found ${numberText(value)}`)
      }
    },
    text(name, value) {
      if (typeof value !== 'string' || value.trim() === '') {
        faults.push(
          `expected ${name} to be text, found ${typeof value === 'string' ? 'blank text' : typeof value}`,
        )
      } else if (!isStorableText(value)) faults.push(`expected ${name} without NUL and lone surrogates`)
    },
    texts(name, values) {
      if (values === undefined) return
      const others = values.filter((value) => typeof value !== 'string' || !isStorableText(value))
      if (values.length === 0) faults.push(`expected ${name} to name at least one; leave it out for all`)
      else if (others.length > 0) faults.push(`expected ${name} to be texts, found ${typeof others[0]}`)
    },
    that(condition, fault) {
      if (!condition) faults.push(fault)
    },
  }
}

function rangeText(min: number, max: number): string {
  return max === Number.MAX_SAFE_INTEGER
    ? `of at least ${String(min)}`
    : `from ${String(min)} to ${String(max)}`
}

/** A value from the environment looks like a valid number in a message. */
function numberText(value: unknown): string {
  return typeof value === 'string' ? `${value} as text` : String(value)
}
