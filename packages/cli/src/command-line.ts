import { controls } from './terminal.ts'

/** Options by their names without dashes. Those that are undefined or false are left out. */
export type Flags = Readonly<Record<string, string | boolean | undefined>>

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
  const options = Object.entries(flags).flatMap(([flag, value]) => {
    if (typeof value !== 'string') return value === true ? `--${flag}` : []
    return `--${flag}${value.startsWith('-') ? '=' : ' '}${quoted(value)}`
  })
  const words = argument === undefined ? [] : [quoted(argument)]
  const rest = argument?.startsWith('-') === true ? [...options, '--', ...words] : [...words, ...options]
  return ['litebus', name, ...rest].join(' ')
}
