/*
 * A shell removes an unset variable or an empty list without a trace. What remains is still a command, but one that nobody has meant:
 * `cancel $(cat empty.txt) --contract mail` has no ids, and in `--reason $UNSET --dry-run` the reason is `--dry-run`.
 */
import { Option, type Command } from 'commander'
import { UsageError } from './usage-error.ts'

/**
 * Adds `--all`, without which a change has to name what it applies to.
 *
 * @param whole - What the change applies to with `--all`.
 * @param naming - The options that name it as arguments do.
 */
export function orAll(
  command: Command,
  whole = 'everything that matches the filters',
  naming: readonly string[] = ['message', 'key'],
): Command {
  const noun = command.registeredArguments[0]?.name() ?? ''
  return command.addOption(new Option('--all', `apply it to ${whole}`)).hook('preAction', () => {
    const options = command.opts()
    const hasList = command.args.length > 0 || options['message'] !== undefined
    const isNamed = hasList || naming.some((name) => options[name] !== undefined)
    // A script that passed both would take everything as soon as its list is empty.
    if (options['all'] === true && hasList)
      throw new UsageError(`expected ${noun} or --all, found both: leave one out. Nothing was changed`)
    if (!isNamed && options['all'] !== true && options['dryRun'] !== true)
      throw new UsageError(
        `expected ${[noun, ...naming.map((name) => `--${name}`)].join(', ')} or --all, found none: check that no list or variable is empty, or pass --all for ${whole}. Nothing was changed`,
      )
  })
}

/** An empty tenant stands for none. An empty service or prefix overrides the environment and the configuration file. */
const mayBeEmpty: ReadonlySet<string> = new Set(['--tenant', '--service', '--table-prefix'])

/**
 * Refuses an empty value, an option that follows one which needs a value, and different values for an option that takes one. The parser
 * has accepted them, and does not keep the order of the words.
 */
export function checkValues(command: Command, words: readonly string[]): void {
  const options: Option[] = []
  for (let one: Command | null = command; one !== null; one = one.parent)
    options.push(...one.options.filter(({ required }) => required))
  const values = new Map<Option, string>()
  const end = words.includes('--') ? words.indexOf('--') : words.length
  for (const [index, word] of words.slice(0, end).entries()) {
    const [, flag, attached] = /^(--[a-z-]+)(?:=(.*))?$/su.exec(word) ?? []
    const option = options.find(({ long }) => long === flag)
    if (flag === undefined || option === undefined) continue
    const value = attached ?? words[index + 1] ?? ''
    const other = attached === undefined ? /^--(?:[a-z][a-z-]*(?==|$)|$)/u.exec(value)?.[0] : undefined
    if (other !== undefined)
      throw new UsageError(
        `expected a value for ${flag}, found the option ${other}: check that no variable is empty, or write ${flag}=VALUE. Nothing was changed`,
      )
    if (value === '' && !mayBeEmpty.has(flag))
      throw new UsageError(
        `expected a value for ${flag}, found an empty one: check that no variable is empty. Nothing was changed`,
      )
    const isList = Array.isArray(command.optsWithGlobals()[option.attributeName()])
    if (!isList && (values.get(option) ?? value) !== value)
      throw new UsageError(`expected one value for ${flag}, found several: keep one. Nothing was changed`)
    values.set(option, value)
  }
  const [argument] = command.registeredArguments
  if (argument !== undefined && command.args.length > 0 && command.args.every((word) => word === ''))
    throw new UsageError(
      `expected a value for <${argument.name()}> that is not blank, found an empty one: check that no variable is empty. Nothing was changed`,
    )
}
