import { readHelp, type CommandHelp, type Entry } from './cli-help.ts'

/** The generated page. */
export const cliPageUrl = new URL('../../docs/reference/cli.md', import.meta.url)

const introduction = `# The \`litebus\` command

<!-- Generated from the help of the commands. To update it, run: npx pnpm@12 docs:cli -->

\`litebus COMMAND --help\` prints the same descriptions, and an example for each change. [CLI rules](rules/cli.md) covers selections, outcomes, connections and exit
codes, and [On call](../operations/on-call.md) the procedures. A name in parentheses is an environment variable.`

/** Options that are described once. A set has those that its two commands share, unless an earlier set has them. */
const sharedSets = {
  Changes: ['run-now', 'move-timer'],
  'Message filters': ['messages', 'rerun'],
  'Dead-letter filters': ['dead-letters groups', 'dead-letters list'],
  Paging: ['find', 'audit'],
  'Redrive pace': ['dead-letters redrive', 'redrive'],
  'Reruns from a step': ['rerun', 'correct'],
  Brokers: ['dead-letters', 'verify'],
}

const flagOf = ({ term }: Entry): string => term.replace(/ [<[].*/, '')
const codeList = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(', ')
const listOf = (items: readonly string[]): string[] => (items.length === 0 ? [] : [items.join('\n')])

/** Makes a sentence of a line of help, and keeps Markdown from interpreting its characters. */
function sentenceOf(help: string): string {
  const text = help.replaceAll(/[*<[\]]/g, String.raw`\$&`).replaceAll(/(?<!\S)--[a-z-]+/g, '`$&`')
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}${text.endsWith('.') ? '' : '.'}`
}

const itemOf = ({ term, description }: Entry): string => `- **\`${term}\`** ${sentenceOf(description)}`

const has = (options: readonly Entry[], option: Entry): boolean =>
  options.map(itemOf).includes(itemOf(option))

interface SharedSet {
  readonly title: string
  readonly options: readonly Entry[]
}

function setsOf(commands: readonly CommandHelp[]): SharedSet[] {
  const sets: SharedSet[] = []
  for (const [title, names] of Object.entries(sharedSets)) {
    const [first = [], second = []] = names.map((name) => commands.find((one) => one.name === name)?.options)
    const earlier = sets.flatMap(({ options }) => options)
    const options = first.filter((option) => has(second, option) && !has(earlier, option))
    if (options.length === 0) throw new Error(`expected ${names.join(' and ')} to share options, found none`)
    sets.push({ title, options })
  }
  return sets
}

function sectionOf({ name, usage, description, options }: CommandHelp, sets: readonly SharedSet[]): string[] {
  const shared = sets.flatMap((set) => {
    const taken = set.options.filter((option) => has(options, option))
    const link = `[${set.title.toLowerCase()}](#${set.title.toLowerCase().replaceAll(' ', '-')})`
    if (taken.length === set.options.length) return { taken, text: link }
    // A single option is quicker to read in place.
    return taken.length > 1 ? { taken, text: `${codeList(taken.map(flagOf))} of ${link}` } : []
  })
  const own = options.filter((option) => !shared.some(({ taken }) => has(taken, option)))
  return [
    `### ${name}`,
    `${/<|\[(?!command)/.test(usage) ? `\`${usage}\`: ` : ''}${sentenceOf(description)}`,
    ...listOf([
      ...own.map(itemOf),
      ...(shared.length === 0 ? [] : [`- Shared: ${shared.map(({ text }) => text).join('; ')}.`]),
    ]),
  ]
}

/** Renders the options as lists, since a table does not fit on a phone. */
export async function cliPage(): Promise<string> {
  const [program, ...commands] = await readHelp()
  const sets = setsOf(commands)
  const blocks = [
    introduction,
    '## Global options',
    ...listOf(program?.options.map(itemOf) ?? []),
    '## Commands',
    ...commands.flatMap((command) => sectionOf(command, sets)),
    '## Shared options',
    ...sets.flatMap(({ title, options }) => [`### ${title}`, ...listOf(options.map(itemOf))]),
  ]
  return `${blocks.join('\n\n')}\n`
}
