import type { Command } from 'commander'
import { controls } from './terminal.ts'

/** Options by their names without dashes. Those that are undefined or false are left out. */
export type Flags = Readonly<Record<string, string | readonly string[] | boolean | undefined>>

/** Quotes a word for a POSIX shell, so that a pasted command treats a sender's text as text. */
export function quoted(word: string): string {
  if (/^[\w./:@+-]+$/u.test(word)) return word
  return `'${word.replaceAll("'", String.raw`'\''`)}'`.replaceAll(
    controls,
    (character) => `'$'${encodeURIComponent(character).replaceAll('%', '\\x')}''`,
  )
}

/** A command that can be pasted into a shell. */
export function commandLine(name: string, argument: string | undefined, flags: Flags): string {
  const options = optionsOf(flags)
  const words = argument === undefined ? [] : [quoted(argument)]
  const rest = argument?.startsWith('-') === true ? [...options, '--', ...words] : [...words, ...options]
  return ['litebus', name, ...rest].join(' ')
}

/** A command that only prints the plan of a change. Without its `--dry-run`, it makes that change. */
export function planLine(name: string, argument: string | undefined, flags: Flags, scope: Flags): string {
  return commandLine(name, argument, {
    ...flags,
    reason: flags['reason'] ?? 'TEXT',
    ...scope,
    'dry-run': true,
  })
}

/** Options as the words of a command. */
export function optionsOf(flags: Flags): string[] {
  return Object.entries(flags).flatMap(([flag, values = false]) => {
    if (typeof values === 'boolean') return values ? `--${flag}` : []
    return [values].flat().map((value) => `--${flag}${value.startsWith('-') ? '=' : ' '}${quoted(value)}`)
  })
}

/** A database URL for a suggested command. One that may contain a password becomes a placeholder. */
export function printableUrl(url: string): string {
  const [address = '', ...parameters] = url.split(/[?&]/u)
  return /^(?:postgres(?:ql)?|mysql|mariadb):\/\/(?:[\w.-]+@)?(?:[\w.-]*|\[[\da-f:]+\])(?::\d+)?(?:\/[\w.-]*)?$/u.test(
    address,
  ) &&
    parameters.every((one) =>
      /^(?:host|port|user|ssl-?mode|sslrootcert|application_name|allowPublicKeyRetrieval)=[\w./-]+$/u.test(
        one,
      ),
    )
    ? url
    : 'URL'
}

/** Repeats the connection options that were typed. */
export function scopeOf(program: Command): Flags {
  const { database, storage, partition, config, service, schema, tablePrefix, encryption } =
    program.opts<Flags>()
  return {
    database: typeof database === 'string' && printableUrl(database),
    storage,
    partition,
    config,
    service,
    schema,
    'table-prefix': tablePrefix,
    encryption,
  }
}

/** Adds those options to the commands that a text mentions outside quoted values, in each line that does not have connection options yet. */
export function inScope(text: string, program: Command): string {
  const names = program.commands.flatMap((one) => [
    ...one.commands.map((child) => `${one.name()} ${child.name()}`),
    one.name(),
  ])
  // Instances can recommend a command for other services.
  const mention = new RegExp(
    String.raw`(?<=[ =])'[^']*'(?:\\'|\$?'[^']*')*|(?<![\w/@-])litebus (?:${names.join('|')})(?![\w-]| for the services)`,
    'gu',
  )
  const options = optionsOf(scopeOf(program))
  return text.replaceAll(/.+/gu, (line) =>
    / --(?:database|storage|config|service|schema|table-prefix|encryption)[ =]/u.test(line)
      ? line
      : line.replaceAll(mention, (found) => (found.startsWith("'") ? found : [found, ...options].join(' '))),
  )
}
