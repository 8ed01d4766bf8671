import { jest } from '@jest/globals'
import { Command } from 'commander'
import { litebus } from './run-litebus.ts'

/** The options of each command that the CLI's program has, by the full name of the command. */
export async function programCommands(): Promise<Map<string, string[]>> {
  const parse = jest.spyOn(Command.prototype, 'parseAsync')
  await litebus(['--help'])
  const [program] = parse.mock.contexts as Command[]
  parse.mockRestore()
  const leaves = (command: Command, path: string[]): [string, string[]][] =>
    command.commands.length === 0
      ? [[path.join(' '), command.options.map((option) => option.name())]]
      : command.commands.flatMap((one) => leaves(one, [...path, one.name()]))
  if (program === undefined) throw new Error('expected the CLI to parse its arguments, found no such call')
  return new Map(leaves(program, []))
}
