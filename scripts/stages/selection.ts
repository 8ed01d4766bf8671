/** The static checks and the Jest projects, each with what it needs. */
const requirements = {
  unit: 'Node only',
  integration: 'Node only',
  extended: 'the full git history',
  check: 'actionlint, for the workflows',
  brokers: 'RabbitMQ, Java 17 and Maven; for a few files kcat, amqp-tools, pika and Prometheus',
  faults: 'RabbitMQ, Java 17, Maven and PgBouncer',
  packaging: 'RabbitMQ, Java 17, Maven, the npm registry and the full git history',
}

export type Part = keyof typeof requirements

const allParts = Object.keys(requirements) as readonly Part[]

/** The stages that the command line names. Without any, the quick ones, which need only Node. */
export function readSelection(args: readonly string[]): readonly Part[] {
  const names = args.filter((arg) => arg !== '--')
  const unknown = names.filter((name) => name !== 'all' && !Object.hasOwn(requirements, name))
  if (unknown.length > 0) {
    throw new Error(
      `expected all or any of ${allParts.join(', ')}, found ${unknown.join(', ')}: use \`pnpm jest <path>\` for single files`,
    )
  }
  if (names.length === 0) return ['unit', 'integration']
  return allParts.filter((stage) => names.includes('all') || names.includes(stage))
}

/** Lists the stages that were not selected, with their commands and requirements. */
export function describeOtherParts(selected: readonly Part[]): string {
  const lines = allParts
    .filter((stage) => !selected.includes(stage))
    .map(
      (stage) =>
        `  pnpm ${(stage === 'check' ? stage : `test ${stage}`).padEnd(17)} needs ${requirements[stage]}\n`,
    )
  if (lines.length === 0) return ''
  return `Not part of this run (\`pnpm test:all\` runs everything, see CONTRIBUTING.md):\n${lines.join('')}\n`
}
