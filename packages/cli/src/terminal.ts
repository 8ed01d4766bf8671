import { stripVTControlCharacters, styleText } from 'node:util'
import { silentLogger, type Logger } from '@litebus/core'

/** The input and output of a command: an interactive terminal or a pipe. */
export interface Terminal {
  /** Writes results. */
  readonly out: (text: string) => void
  /** Writes everything else. */
  readonly err: (text: string) => void
  /** Whether `out` is an interactive terminal. */
  readonly isInteractive: boolean
  /** Width of the terminal in characters. @defaultValue unlimited */
  readonly columns?: number | undefined
  /** Prompts the user; resolves to undefined if the input is not interactive or is closed. */
  readonly ask: (question: string) => Promise<string | undefined>
  /** Environment variables. */
  readonly env: Readonly<Record<string, string | undefined>>
  /** Version of the program, for `--version`. @defaultValue none: `--version` is not offered */
  readonly version?: string
}

/** One column of a table. */
export interface Column<Row> {
  readonly title: string
  readonly value: (row: Row) => string | number
  /** Whether a number above 0 needs attention: it is red on a terminal. */
  readonly isAlarm?: boolean
  /** Whether it is left out if all its cells are empty. */
  readonly isOptional?: boolean
  /** Whether it is left out anyway. */
  readonly isHidden?: boolean
}

const widest = 60

/** Characters that control a terminal, break a line or reverse the text direction. */
export const controls: RegExp = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu

/**
 * Formats rows as a table with column titles. Numbers are right-aligned. Columns that do not fit the terminal follow
 * below each row, so that ids are never cut.
 */
export function table<Row>(
  rows: readonly Row[],
  given: readonly Column<Row>[],
  { isInteractive, columns: room = 0 }: Pick<Terminal, 'isInteractive' | 'columns'>,
): string {
  const columns = given.filter(
    ({ isOptional, isHidden, value }) => !isHidden && (!isOptional || rows.some((row) => value(row) !== '')),
  )
  const cells = rows.map((row) => columns.map(({ value }) => value(row)))
  const texts = cells.map((line) =>
    line.map((cell) => plain(String(cell), isInteractive ? widest : undefined)),
  )
  const widths = columns.map(({ title }, index) =>
    Math.max(title.length, ...texts.map((line) => line[index]?.length ?? 0)),
  )
  let used = -2
  const fitting = widths.filter(
    (width, index) => (used += width + 2) <= room || room === 0 || index === 0,
  ).length
  const lineOf = (line: readonly string[], numbers: readonly boolean[]): string =>
    line
      .slice(0, fitting)
      .map((text, index) => {
        const width = widths[index] ?? 0
        const cell = numbers[index] === true ? text.padStart(width) : text.padEnd(width)
        const isRed = isInteractive && columns[index]?.isAlarm === true && /[1-9]/u.test(text)
        return isRed ? styleText('red', cell) : cell
      })
      .join('  ')
      .trimEnd()
  const numeric = columns.map((_, index) => cells.every((line) => typeof line[index] === 'number'))
  const head = lineOf(
    columns.map(({ title }) => title),
    numeric,
  )
  const body = texts.flatMap((line) => {
    const labelled = line.map((text, index) => (text === '' ? '' : `${columns[index]?.title ?? ''}: ${text}`))
    return [lineOf(line, numeric), ...indented(labelled.slice(fitting), room)]
  })
  return [isInteractive ? styleText('bold', head) : head, ...body].join('\n')
}

/** Fills indented lines with whole texts. */
function indented(texts: readonly string[], width: number): readonly string[] {
  const lines: string[] = []
  for (const text of texts.filter((one) => one !== '')) {
    const fits = (lines.at(-1)?.length ?? width) + 2 + text.length <= width
    lines.push(`${fits ? (lines.pop() ?? '') : ''}  ${text}`)
  }
  return lines
}

/** JSON that is safe to print on a terminal: `JSON.stringify` escapes only the first 32 control characters. */
export function json(value: unknown): string {
  return escaped(JSON.stringify(value))
}

/** Writes control characters as JSON escapes. */
export function escaped(text: string): string {
  return text.replaceAll(
    controls,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}

/** Removes control sequences, so that message content cannot control the terminal. Truncates to `most` characters. */
export function plain(text: string, most?: number): string {
  const safe = stripVTControlCharacters(text).replaceAll(controls, ' ')
  return most === undefined || safe.length <= most ? safe : `${safe.slice(0, most - 1)}…`
}

/** Formats a human-readable age, such as `3 h`. */
export function ageOf(ms: number): string {
  const steps = [
    [86_400_000, 'd'],
    [3_600_000, 'h'],
    [60_000, 'min'],
    [1000, 's'],
  ] as const
  const [size, unit] = steps.find(([step]) => ms >= step) ?? [1, 'ms']
  return `${String(Math.floor(ms / size))} ${unit}`
}

/** A logger that prints warnings, such as what a migration waits for. */
export function warningsTo(
  { err }: Pick<Terminal, 'err'>,
  lineOf = (text: string, fields: object): string => `${text} ${json(fields)}`,
): Logger {
  const warn: Logger['warn'] = (text, fields = {}) => {
    err(lineOf(text, fields))
  }
  return { ...silentLogger, warn }
}

/** A heading with indented lines below it. */
export function paragraph(...lines: readonly string[]): string {
  return lines.map((line) => plain(line)).join('\n  ')
}
