import { execFileSync } from 'node:child_process'
import { expect, it } from '@jest/globals'
import { commandLine } from '../src/command-line.ts'
import { plain } from '../src/terminal.ts'

it.each(['', 'a b', "it's", '$(echo x) `echo y` ~ * \\', 'a\nb\u001b[2J\u202ec'])(
  'suggests a printable command that gives the shell %j unchanged',
  (text) => {
    const line = commandLine('timers', text, { tenant: text })
    const words = execFileSync('bash', ['-c', `litebus() { printf '%s|' "$@"; }; ${line}`], {
      encoding: 'utf8',
    })
    expect([plain(line), words]).toEqual([line, `timers|${text}|--tenant|${text}|`])
  },
)

it('does not let a value pass for an option', () => {
  expect(commandLine('timers', '--help', { tenant: '--json' })).toBe(
    'litebus timers --tenant=--json -- --help',
  )
})
