import { execFileSync } from 'node:child_process'
import { expect, it } from '@jest/globals'
import { Command } from 'commander'
import { commandLine, inScope, printableUrl, quoted } from '../src/command-line.ts'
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

it('adds the connection options to commands, but not to quoted values', () => {
  const program = new Command().addCommand(new Command('show')).setOptionValue('service', 'a')
  const text = `--key ${quoted("it's litebus show")}: see litebus show`
  expect(inScope(text, program)).toBe(`${text} --service a`)
})

it('repeats a database URL only if it has no password', () => {
  for (const url of ['postgres://', 'postgres://ann@[::1]:5432/app?sslmode=require'])
    expect(printableUrl(url)).toBe(url)
  for (const rest of ['ann:secret@db/app', 'db/app?sslmode=require&password=secret', 'ann:1?host=a@db'])
    expect(printableUrl(`postgres://${rest}`)).toBe('URL')
})
