/* Reads the commands of the CLI from the help that a user sees. */
import { run } from '../../packages/cli/src/index.ts'

/** An option or a subcommand, such as `--limit <n>`, with its line of help. */
export interface Entry {
  readonly term: string
  readonly description: string
}

export interface CommandHelp {
  /** The words after `litebus`, such as `dead-letters list`. */
  readonly name: string
  readonly usage: string
  readonly description: string
  readonly options: readonly Entry[]
}

/** The help of a command, followed by that of all commands below it. */
export async function readHelp(path: readonly string[] = []): Promise<CommandHelp[]> {
  const [usage = '', description = '', ...sections] = (await helpOf(path)).split(/\n\n(?=\S)/)
  const section = (title: string): string =>
    sections.find((text) => text.startsWith(`${title}:\n`))?.slice(title.length + 2) ?? ''
  const subcommands = sections
    .filter((text) => !/^(?:Options|Global Options|Arguments|Example):/.test(text))
    .flatMap(entriesOf)
    .map(({ term }) => term.replace(/[ |].*/, ''))
    .filter((name) => name !== 'help')
  const below = await Promise.all(subcommands.map((name) => readHelp([...path, name])))
  const own = {
    name: path.join(' '),
    usage: usage.replace('Usage: ', '').replace(' [options]', ''),
    description: description.replaceAll('\n', ' '),
    options: entriesOf(section('Options')).filter(({ term }) => !term.endsWith('--help')),
  }
  return [own, ...below.flat()]
}

async function helpOf(path: readonly string[]): Promise<string> {
  const lines: string[] = []
  const print = (text: string): void => void lines.push(text)
  const code = await run([...path, '--help'], {
    out: print,
    err: print,
    isInteractive: false,
    ask: () => Promise.resolve(undefined),
    env: {},
  })
  if (code !== 0)
    throw new Error(`expected the help of litebus ${path.join(' ')}, found: ${lines.join('\n')}`)
  return lines.join('\n')
}

/** An entry is indented by two spaces, and its further lines by more. */
function entriesOf(section: string): Entry[] {
  return [...section.replaceAll(/\n {3,}/g, ' ').matchAll(/^ {2}(\S.*?) {2,}(.+)$/gm)].map(
    ([, term = '', description = '']) => ({ term, description }),
  )
}
