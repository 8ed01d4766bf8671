import { unknownName } from './likely-name.ts'
import { OptionsError } from '../../api/errors/errors.ts'
import { definedOptions } from './defined-options.ts'
import {
  checkOptions,
  optional,
  type OptionChecks,
  type DefaultedRule,
  type OptionKind,
  type OptionRule,
  type OptionShape,
  type PortRule,
  type MemberTree,
} from './option-rules.ts'

/** Settings of `readOptions`. */
export interface ReadOptions {
  /** Allows unknown names, for components that receive their parent's options. @defaultValue false */
  readonly open?: boolean
}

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
 * Copies the given options into a plain object. If `given` is an instance of a class, this includes the options
 * that it inherits, such as methods and getters. Validation accepts inherited options, but a spread would omit
 * them.
 */
export function optionsOf<T extends object>(given: T, shape: OptionShape<NoInfer<T>>): T {
  const options = definedOptions<object>(given) as Record<string, unknown>
  for (const [name, rule] of Object.entries<OptionRule>(shape)) {
    if (Object.prototype.propertyIsEnumerable.call(given, name)) continue
    const value: unknown = Reflect.get(given, name)
    if (value === undefined) continue
    const kind = kindOfRule(rule)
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
  if (kindOf(value) !== 'object') {
    const what = prefix === '' ? 'an object of options' : `${prefix.slice(0, -1)} to be an object`
    return [`expected ${what}, found ${kindOf(value)}`]
  }
  const rules = shape as Readonly<Record<string, OptionRule>>
  const options = value as Readonly<Record<string, unknown>>
  const faults = Object.entries(rules).flatMap(([name, rule]) =>
    kindOfRule(rule) === 'filter?' && options[name] === undefined && Object.hasOwn(options, name)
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
 * Validates options like `readOptions`, applies defaults and checks ranges. `Optional` names the options that may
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
  const options = withDefaults(readOptions(subject, given, { shape, open }), shape)
  const checks = checkOptions()
  checks.faults.push(...rangeFaults('', options, shape))
  return { options, checks }
}

/** Resolves a nested group of options, such as `batch.`. Returns its faults, to be thrown with the parent's. */
export function resolveGroup<T extends object>(
  prefix: string,
  given: T,
  shape: OptionShape<NoInfer<T>>,
): { readonly options: Required<T>; readonly faults: readonly string[] } {
  const misnamed = optionFaults(prefix, given, { shape })
  if (kindOf(given) !== 'object') return { options: defaultsOf(shape) as Required<T>, faults: misnamed }
  const options = withDefaults(given, shape)
  // Check the ranges only of values with the right type. Any other value already has a fault, and range checks rely on
  // the type.
  const typed = Object.entries<OptionRule>(shape).filter(
    ([name, rule]) => faultOf(name, Reflect.get(options, name), rule).length === 0,
  )
  return {
    options,
    faults: [...misnamed, ...rangeFaults<object>(prefix, options, Object.fromEntries(typed))],
  }
}

/**
 * Creates the validation rule for an option whose value is a nested options object, described by `shape`. `value` is
 * the default for the whole object. The rule only checks the members; {@link withDefaults} fills in their defaults.
 */
export function groupRule<T extends object>(shape: OptionShape<T>, value?: T): DefaultedRule {
  return optional.checked(optional.kind('object?', value), (checks, name, given: T) =>
    checks.faults.push(...resolveGroup(`${name}.`, given, shape).faults),
  )
}

/** Applies the defaults without validation. Options that have no default stay undefined. */
export function withDefaults<T extends object>(given: T, shape: OptionShape<NoInfer<T>>): Required<T> {
  const options: Record<string, unknown> = { ...defaultsOf(shape), ...optionsOf(given, shape) }
  for (const [name, rule] of Object.entries<OptionRule>(shape)) {
    if (isDefaulted(rule) && rule.derive !== undefined) options[name] ??= rule.derive(options as never)
  }
  return options as Required<T>
}

/** Returns a fault for each value that is out of range. Does not check names or types. */
export function rangeFaults<T extends object>(
  prefix: string,
  options: T,
  shape: Partial<OptionShape<NoInfer<T>>>,
): string[] {
  const checks = checkOptions()
  for (const [name, rule] of Object.entries(shape as Readonly<Record<string, OptionRule>>)) {
    const value: unknown = Reflect.get(options, name)
    if (!isDefaulted(rule) || (value === undefined && rule.required !== true)) continue
    rule.check?.(checks, prefix + name, value as never, options as never)
  }
  return checks.faults
}

function isDefaulted(rule: OptionRule): rule is DefaultedRule {
  return typeof rule === 'object' && 'kind' in rule
}

function kindOfRule(rule: OptionRule): OptionKind {
  return isDefaulted(rule) ? rule.kind : rule
}

function faultOf(name: string, value: unknown, rule: OptionRule): string[] {
  if (isDefaulted(rule))
    return value === undefined && rule.required !== true ? [] : faultOf(name, value, rule.kind)
  const isOptional = typeof rule === 'string' ? rule.endsWith('?') : rule.optional === true
  if (value === undefined) return isOptional ? [] : [`expected ${name}, found none`]
  if (typeof rule !== 'string') return portFaults(name, value, rule)
  const kind = rule === 'filter?' ? 'list' : rule.replace('?', '')
  if (kind === 'any' || kindOf(value) === kind) return []
  return [`expected ${name} to be ${article[kind] ?? kind}, found ${kindOf(value)}`]
}

/** The fault of a value that lacks members of a port, if any. It names all that are missing. */
export function portFaults(name: string, value: unknown, { members }: PortRule): string[] {
  const isList = members instanceof Array
  const expected = `expected ${name} with ${isList ? members.join(', ') : 'all required members'}`
  if (typeof value !== 'function' && (typeof value !== 'object' || value === null))
    return [`${expected}, found ${kindOf(value)}`]
  const missing = missingMembers(
    value,
    isList ? Object.fromEntries(members.map((one) => [one, true])) : members,
  )
  if (missing.length === 0) return []
  const remedy = isList
    ? ''
    : ': update all LiteBus packages together; in your own adapter, implement them, and in a wrapper, pass them on'
  return [`${expected}, found one without ${missing.join(', ')}${remedy}`]
}

function missingMembers(value: unknown, members: MemberTree): string[] {
  return Object.entries(members).flatMap(([name, nested]) => {
    const member = (value as Partial<Record<string, unknown>>)[name]
    if (member == null) return name
    return nested === true ? [] : missingMembers(member, nested).map((inner) => `${name}.${inner}`)
  })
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
